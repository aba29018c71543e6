import Processes

/// A shell at the page.
public struct PageShell: Sendable {
    /// The machine, or ``host``.
    public var name: String
    public var command: Processes.Command
    /// Returns the command for each new connection. Such a shell starts when a browser first shows it, and again after its end.
    var connect: (@Sendable () async throws -> Processes.Command)?

    /// The shell on this computer.
    public static let host = "host"

    public init(_ name: String, _ command: Processes.Command) {
        self.name = name
        self.command = command
    }

    public init(_ name: String, connect: @escaping @Sendable () async throws -> Processes.Command) {
        self.init(name, Processes.Command("false"))
        self.connect = connect
    }

    /// Another shell at the same place; nil for one that starts with the page.
    var second: PageShell? { connect.flatMap { name == Self.host ? nil : PageShell(Self.secondName(of: name), connect: $0) } }

    static func secondName(of machine: String) -> String { "\(machine)/2" }
}
