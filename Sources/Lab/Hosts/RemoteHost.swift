/// Another computer that runs labs, named as for `ssh`.
public struct RemoteHost: Sendable, Hashable, CustomStringConvertible {
    public var user: String?
    /// A name, an address, or an alias of `ssh_config`.
    public var name: String
    public var port: Int?

    /// Parses `[ssh://][USER@]NAME[:PORT]`. IPv6 addresses with a port are in brackets.
    ///
    /// - Returns: nil for other texts, such as those that `ssh` would take for options.
    public init?(_ text: String) {
        var rest = Substring(text)
        if rest.hasPrefix("ssh://") { rest = rest.dropFirst(6) }
        if rest.hasSuffix("/") { rest = rest.dropLast() }
        if let at = rest.lastIndex(of: "@") {
            guard rest[..<at].wholeMatch(of: /[A-Za-z0-9_][A-Za-z0-9._-]*/) != nil else { return nil }
            user = String(rest[..<at])
            rest = rest[rest.index(after: at)...]
        }
        if let match = rest.wholeMatch(of: /\[([0-9A-Fa-f:.]+)\](?::([0-9]{1,5}))?/) {
            (name, port) = (String(match.1), match.2.flatMap { Int($0) })
        } else if let match = rest.wholeMatch(of: /([A-Za-z0-9_][A-Za-z0-9._-]*)(?::([0-9]{1,5}))?/) {
            (name, port) = (String(match.1), match.2.flatMap { Int($0) })
        } else if rest.count(where: { $0 == ":" }) > 1, rest.wholeMatch(of: /[0-9A-Fa-f:.]+/) != nil {
            name = String(rest)
        } else {
            return nil
        }
        guard port.map({ (1..<65536).contains($0) }) ?? true else { return nil }
    }

    public var description: String {
        let address = name.contains(":") && port != nil ? "[\(name)]" : name
        return (user.map { "\($0)@" } ?? "") + address + (port.map { ":\($0)" } ?? "")
    }

    /// The arguments with which `ssh` connects.
    package var destination: [String] { (port.map { ["-p", "\($0)"] } ?? []) + [(user.map { "\($0)@" } ?? "") + name] }
}
