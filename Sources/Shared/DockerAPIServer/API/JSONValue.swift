import DockerAPI

/// A value of a JSON text. Objects keep repeated members, because the decoder chooses between them.
package enum JSONValue: Sendable {
    case null
    case bool(Bool)
    case number(String)
    case string(String)
    case array([JSONValue])
    case object([(name: String, value: JSONValue)])
}

/// Parses JSON texts, with the error messages of Go's parser.
package struct JSONParser {
    private let text: [UInt8]
    private var index = 0

    private static let maxDepth = 500

    /// - Throws: Status 400.
    package static func parse(_ text: some Sequence<UInt8>) throws(APIError) -> JSONValue {
        var parser = JSONParser(text: Array(text))
        let value = try parser.value(depth: 0)
        guard parser.skipSpace() == nil else { throw APIError(400, "unexpected content after JSON") }
        return value
    }

    private init(text: [UInt8]) { self.text = text }

    private var current: UInt8? { index < text.count ? text[index] : nil }

    /// Returns the next byte that is not white space, without consuming it.
    private mutating func skipSpace() -> UInt8? {
        while let byte = current, byte == 0x20 || (0x09...0x0a).contains(byte) || byte == 0x0d { index += 1 }
        return current
    }

    private func refusal(_ context: String) -> APIError {
        guard let current else { return APIError(400, "invalid JSON: unexpected EOF") }
        return APIError(400, "invalid JSON: invalid character '\(Unicode.Scalar(current))' \(context)")
    }

    private mutating func value(depth: Int) throws(APIError) -> JSONValue {
        guard depth < Self.maxDepth else { throw APIError(400, "invalid JSON: exceeded max depth") }
        let context = "looking for beginning of value"
        guard let first = skipSpace() else { throw refusal(context) }
        switch first {
        case UInt8(ascii: "{"): return .object(try members(depth: depth + 1))
        case UInt8(ascii: "["): return .array(try elements(depth: depth + 1))
        case UInt8(ascii: "\""): return .string(try string())
        case UInt8(ascii: "t"): return try literal("true", .bool(true))
        case UInt8(ascii: "f"): return try literal("false", .bool(false))
        case UInt8(ascii: "n"): return try literal("null", .null)
        case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"): return .number(try number())
        default: throw refusal(context)
        }
    }

    private mutating func members(depth: Int) throws(APIError) -> [(name: String, value: JSONValue)] {
        index += 1
        var members: [(name: String, value: JSONValue)] = []
        if skipSpace() == UInt8(ascii: "}") {
            index += 1
            return members
        }
        while true {
            guard skipSpace() == UInt8(ascii: "\"") else { throw refusal("looking for beginning of object key string") }
            let name = try string()
            guard skipSpace() == UInt8(ascii: ":") else { throw refusal("after object key") }
            index += 1
            members.append((name, try value(depth: depth)))
            guard try continues(until: UInt8(ascii: "}"), "after object key:value pair") else { return members }
        }
    }

    private mutating func elements(depth: Int) throws(APIError) -> [JSONValue] {
        index += 1
        var elements: [JSONValue] = []
        if skipSpace() == UInt8(ascii: "]") {
            index += 1
            return elements
        }
        while true {
            elements.append(try value(depth: depth))
            guard try continues(until: UInt8(ascii: "]"), "after array element") else { return elements }
        }
    }

    /// Consumes a comma or the end of an object or array.
    private mutating func continues(until end: UInt8, _ context: String) throws(APIError) -> Bool {
        let byte = skipSpace()
        guard byte == UInt8(ascii: ",") || byte == end else { throw refusal(context) }
        index += 1
        return byte != end
    }

    private mutating func literal(_ name: String, _ value: JSONValue) throws(APIError) -> JSONValue {
        for byte in name.utf8 {
            guard current == byte else { throw refusal("in literal \(name) (expecting '\(Unicode.Scalar(byte))')") }
            index += 1
        }
        return value
    }

    private mutating func number() throws(APIError) -> String {
        let start = index
        if current == UInt8(ascii: "-") { index += 1 }
        if current == UInt8(ascii: "0") { index += 1 } else { try digits() }
        if current == UInt8(ascii: ".") {
            index += 1
            try digits()
        }
        if current == UInt8(ascii: "e") || current == UInt8(ascii: "E") {
            index += 1
            if current == UInt8(ascii: "+") || current == UInt8(ascii: "-") { index += 1 }
            try digits()
        }
        return String(decoding: text[start..<index], as: UTF8.self)
    }

    private mutating func digits() throws(APIError) {
        let start = index
        while let byte = current, (0x30...0x39).contains(byte) { index += 1 }
        guard index > start else { throw refusal("in numeric literal") }
    }

    private mutating func string() throws(APIError) -> String {
        index += 1
        var result: [UInt8] = []
        while true {
            let start = index
            while let byte = current, byte >= 0x20, byte != UInt8(ascii: "\""), byte != UInt8(ascii: "\\") { index += 1 }
            result += text[start..<index]
            switch current {
            case UInt8(ascii: "\""):
                index += 1
                return String(decoding: result, as: UTF8.self)
            case UInt8(ascii: "\\"):
                index += 1
                result += String(try escape()).utf8
            default: throw refusal("in string literal")
            }
        }
    }

    private static let escapes: [UInt8: Unicode.Scalar] = [
        UInt8(ascii: "\""): "\"", UInt8(ascii: "\\"): "\\", UInt8(ascii: "/"): "/", UInt8(ascii: "b"): "\u{8}",
        UInt8(ascii: "f"): "\u{c}", UInt8(ascii: "n"): "\n", UInt8(ascii: "r"): "\r", UInt8(ascii: "t"): "\t",
    ]

    private mutating func escape() throws(APIError) -> Unicode.Scalar {
        if let scalar = current.flatMap({ Self.escapes[$0] }) {
            index += 1
            return scalar
        }
        guard current == UInt8(ascii: "u") else { throw refusal("in string escape code") }
        let first = try codeUnit()
        if let scalar = Unicode.Scalar(first) { return scalar }
        // Two surrogates are one character; a single one is none.
        let afterFirst = index
        if UTF16.isLeadSurrogate(first), current == UInt8(ascii: "\\"), index + 1 < text.count,
            text[index + 1] == UInt8(ascii: "u")
        {
            index += 1
            let second = try codeUnit()
            if UTF16.isTrailSurrogate(second) {
                return Unicode.Scalar(0x10000 + UInt32(first - 0xd800) << 10 + UInt32(second - 0xdc00)) ?? "\u{fffd}"
            }
            index = afterFirst
        }
        return "\u{fffd}"
    }

    /// Reads `u` and four hexadecimal digits.
    private mutating func codeUnit() throws(APIError) -> UInt16 {
        index += 1
        var unit: UInt16 = 0
        for _ in 0..<4 {
            guard let digit = current.flatMap({ Character(Unicode.Scalar($0)).hexDigitValue }) else {
                throw refusal("in \\u hexadecimal character escape")
            }
            unit = unit << 4 | UInt16(digit)
            index += 1
        }
        return unit
    }
}

/// Access to the parts of a JSON value. All properties are nil or empty for values of another type.
extension JSONValue {
    package var string: String? { if case .string(let text) = self { text } else { nil } }

    package var integer: Int64? {
        guard case .number(let text) = self else { return nil }
        return Int64(text) ?? Double(text).flatMap { Int64(exactly: $0) }
    }

    package var elements: [JSONValue] { if case .array(let elements) = self { elements } else { [] } }
    package var members: [(name: String, value: JSONValue)] { if case .object(let members) = self { members } else { [] } }

    /// An object whose values are strings, such as labels.
    package var strings: [String: String] {
        Dictionary(members.compactMap { name, value in value.string.map { (name, $0) } }) { _, last in last }
    }

    /// A member of an object. Setting nil removes the member; setting a value in something else than an object has no effect.
    package subscript(name: String) -> JSONValue? {
        get { members.last { $0.name == name }?.value }
        set { replaceMember(members.lastIndex { $0.name == name }, name, with: newValue) }
    }

    /// A field of a client's request. As in the engine, its name matches in any case, and may be repeated.
    package subscript(field name: String) -> JSONValue? {
        get { Self.merging(members.filter { $0.name.lowercased() == name.lowercased() }.map(\.value)) }
        set {
            let first = members.firstIndex { $0.name.lowercased() == name.lowercased() }
            let kept = members.enumerated().filter { $0 == first || $1.name.lowercased() != name.lowercased() }
            if first != nil { self = .object(kept.map(\.element)) }
            replaceMember(first, name, with: newValue)
        }
    }

    /// Returns the value of a repeated field: the last one, or one object with the members of all objects at the end.
    package static func merging(_ values: [JSONValue]) -> JSONValue? {
        let objects = values.reversed().prefix { if case .object = $0 { true } else { false } }
        return objects.count > 1 ? .object(objects.reversed().flatMap(\.members)) : values.last
    }

    private mutating func replaceMember(_ index: Int?, _ name: String, with value: JSONValue?) {
        guard case .object(var members) = self else { return }
        switch (index, value) {
        case (let index?, let value?): members[index].value = value
        case (let index?, nil): members.remove(at: index)
        case (nil, let value?): members.append((name, value))
        case (nil, nil): return
        }
        self = .object(members)
    }

    /// The value itself if it is an object, otherwise an empty one.
    package var object: JSONValue { if case .object = self { self } else { .object([]) } }

    /// Returns a field that has to be an object; an empty one if it is not.
    package func object(field name: String) -> JSONValue { (self[field: name] ?? .null).object }
}

extension JSONValue {
    /// The JSON text.
    package var text: String {
        var bytes: [UInt8] = []
        write(to: &bytes)
        return String(decoding: bytes, as: UTF8.self)
    }

    private func write(to bytes: inout [UInt8]) {
        switch self {
        case .null: bytes += "null".utf8
        case .bool(let value): bytes += (value ? "true" : "false").utf8
        case .number(let text): bytes += text.utf8
        case .string(let text): Self.write(text, to: &bytes)
        case .array(let elements):
            bytes.append(UInt8(ascii: "["))
            for (index, element) in elements.enumerated() {
                if index > 0 { bytes.append(UInt8(ascii: ",")) }
                element.write(to: &bytes)
            }
            bytes.append(UInt8(ascii: "]"))
        case .object(let members):
            bytes.append(UInt8(ascii: "{"))
            for (index, member) in members.enumerated() {
                if index > 0 { bytes.append(UInt8(ascii: ",")) }
                Self.write(member.name, to: &bytes)
                bytes.append(UInt8(ascii: ":"))
                member.value.write(to: &bytes)
            }
            bytes.append(UInt8(ascii: "}"))
        }
    }

    private static func write(_ text: String, to bytes: inout [UInt8]) {
        bytes.append(UInt8(ascii: "\""))
        for byte in text.utf8 {
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"): bytes += [UInt8(ascii: "\\"), byte]
            case UInt8(ascii: "\n"): bytes += "\\n".utf8
            case UInt8(ascii: "\r"): bytes += "\\r".utf8
            case UInt8(ascii: "\t"): bytes += "\\t".utf8
            case ..<0x20:
                let digits = String(byte, radix: 16)
                bytes += ("\\u" + String(repeating: "0", count: 4 - digits.count) + digits).utf8
            default: bytes.append(byte)
            }
        }
        bytes.append(UInt8(ascii: "\""))
    }
}
