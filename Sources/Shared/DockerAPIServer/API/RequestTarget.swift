import DockerAPI
import HTTPFraming

/// The path, API version and query of a request, decoded like Go's HTTP server does.
package struct RequestTarget: Equatable {
    /// `1.45` for the path `/v1.45/nodes`.
    package var version: String?
    /// The path without the version, for example `["nodes", "x", "update"]`.
    package var path: [String]
    package var query: [String: [String]]
    /// The target to which the engine redirects requests for paths such as `/a/../b` and `//b`. Nil for other paths.
    package var redirection: String?

    /// Returns nil for `*`, which names no path.
    ///
    /// - Throws: Status 400 for anything else that is neither a path nor an absolute URL. The engine would read some of it as a
    ///   path: `http:/nodes`.
    package init?(_ target: String) throws(HTTPError) {
        guard target != "*" else { return nil }
        let parts = target.utf8.split(separator: UInt8(ascii: "?"), maxSplits: 1, omittingEmptySubsequences: false)
        guard let encoded = Self.path(of: parts[0]), let path = Self.decoded(encoded, plusIsSpace: false) else {
            throw .malformed("malformed request target")
        }
        let segments = path.dropFirst().split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        var clean: [String] = []
        for segment in segments {
            switch segment {
            case "", ".": break
            case "..": _ = clean.popLast()
            default: clean.append(segment)
            }
        }
        if segments.last == "" { clean.append("") }
        if clean != segments {
            redirection = "/" + clean.map(PercentEncoding.encode).joined(separator: "/")
            if parts.count > 1 { redirection? += "?" + String(decoding: Array(parts[1]), as: UTF8.self) }
        }
        if let first = clean.first?.utf8, first.count > 1, first.first == UInt8(ascii: "v"),
            first.dropFirst().allSatisfy({ $0 == UInt8(ascii: ".") || (0x30...0x39).contains($0) })
        {
            version = String(clean.removeFirst().dropFirst())
        }
        self.path = clean
        query = [:]
        guard parts.count > 1 else { return }
        for pair in parts[1].split(separator: UInt8(ascii: "&")) {
            let sides = pair.split(separator: UInt8(ascii: "="), maxSplits: 1, omittingEmptySubsequences: false)
            guard let name = Self.decoded(sides[0], plusIsSpace: true),
                let value = Self.decoded(sides.count > 1 ? sides[1] : "".utf8[...], plusIsSpace: true)
            else { continue }
            query[String(decoding: name, as: UTF8.self), default: []].append(String(decoding: value, as: UTF8.self))
        }
    }

    /// The encoded path and query.
    package var text: String {
        let pairs = query.sorted { $0.key < $1.key }.flatMap { name, values in
            values.map { PercentEncoding.encode(name) + "=" + PercentEncoding.encode($0) }
        }
        return (version.map { "/v\($0)/" } ?? "/") + path.map(PercentEncoding.encode).joined(separator: "/")
            + (pairs.isEmpty ? "" : "?" + pairs.joined(separator: "&"))
    }

    /// Returns the first value of a parameter, or an empty string.
    package func value(_ name: String) -> String { query[name]?.first ?? "" }

    /// Decodes a boolean with the engine's lenient rules, for example for `force`.
    package func flag(_ name: String) -> Bool {
        !["", "0", "no", "false", "none"].contains(HeaderFields.trimmed(value(name)[...]).lowercased())
    }

    /// Returns the part of a path or an absolute URL that starts with a slash.
    private static func path(of target: Substring.UTF8View) -> Substring.UTF8View? {
        if target.first == UInt8(ascii: "/") { return target }
        func isLetter(_ byte: UInt8) -> Bool { (0x41...0x5a).contains(byte) || (0x61...0x7a).contains(byte) }
        let scheme = target.prefix { isLetter($0) || (0x30...0x39).contains($0) || "+-.".utf8.contains($0) }
        let rest = target[scheme.endIndex...]
        guard scheme.first.map(isLetter) == true, rest.starts(with: "://".utf8) else { return nil }
        let path = rest.dropFirst(3).drop { $0 != UInt8(ascii: "/") }
        return path.isEmpty ? "/".utf8[...] : path
    }

    private static func decoded(_ text: Substring.UTF8View, plusIsSpace: Bool) -> [UInt8]? {
        var bytes: [UInt8] = []
        var rest = text
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "%") {
                guard let high = rest.popFirst().flatMap(nibble), let low = rest.popFirst().flatMap(nibble) else { return nil }
                bytes.append(high << 4 | low)
            } else {
                bytes.append(plusIsSpace && byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
            }
        }
        return bytes
    }

    private static func nibble(_ byte: UInt8) -> UInt8? {
        switch byte {
        case 0x30...0x39: byte - 0x30
        case 0x41...0x46: byte - 0x41 + 10
        case 0x61...0x66: byte - 0x61 + 10
        default: nil
        }
    }
}
