import Foundation

/// An exception from a closed network: something outside of it that its machines may reach.
public enum Allowance: Sendable, Hashable, CustomStringConvertible {
    /// Everything that the host reaches, so that the network is open.
    case all
    /// Public addresses, apart from the networks to which the host is connected.
    case internet
    /// A port for TCP and UDP, or all ports if the number is nil. The host is an IPv4 address, a name in lower case, or ``hostName``.
    case port(host: String, number: Int?)

    /// The name of the computer that runs the machines, for them and in allowances.
    public static let hostName = "host"

    /// Reads `all`, `internet`, `HOST:PORT`, or a `HOST` with a dot. A single word is more likely a typo.
    public init(_ text: String) throws(MachineError) {
        let word = text.trimmingCharacters(in: .whitespacesAndNewlines).lowercased()
        if let named = [Self.all, .internet].first(where: { $0.description == word }) {
            self = named
            return
        }
        guard let match = word.wholeMatch(of: #/([a-z0-9_][a-z0-9._-]{0,252}?)\.?(?::([0-9]{1,5}))?/#),
            match.2.flatMap({ Int($0) }).map((1...65535).contains) ?? match.1.contains(".")
        else {
            // A URL may contain a password.
            let shown = word.contains("@") ? "a URL" : "\"\(String(text.prefix(80)).printable)\""
            throw .failed(
                "\(shown) cannot be allowed: write HOST:PORT with a name or an IPv4 address, such as db.example.com:5432, or internet, "
                    + "all or none. A HOST with a dot needs no port"
            )
        }
        let host = String(match.1)
        let number = match.2.flatMap { Int($0) }
        guard host != "localhost", !host.hasPrefix("127."), host != "0.0.0.0" else {
            throw .failed(
                "in a machine, \(host) is that machine: allow \(Self.hostName):\(match.2 ?? "PORT"), and let the stack use the name \(Self.hostName)"
            )
        }
        self = .port(host: host, number: number)
    }

    /// Reads lists whose entries are separated by commas or spaces. The entry `none` adds nothing.
    public static func list(_ texts: [String]) throws(MachineError) -> [Allowance] {
        var allowances: [Allowance] = []
        for word in texts.flatMap({ $0.split { $0 == "," || $0 == ";" || $0.isWhitespace } }) where word.lowercased() != "none" {
            allowances.append(try Allowance(String(word)))
        }
        return allowances
    }

    public var description: String {
        switch self {
        case .all: "all"
        case .internet: "internet"
        case .port(let host, let number): number.map { "\(host):\($0)" } ?? host
        }
    }
}

extension [Allowance] {
    /// Returns true if the list names this port of a server, or all of its ports.
    public func names(host: String, port: Int) -> Bool {
        contains(.port(host: host, number: port)) || contains(.port(host: host, number: nil))
    }
}

extension Allowance: Codable {
    public init(from decoder: any Decoder) throws { try self.init(String(from: decoder)) }

    public func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }
}
