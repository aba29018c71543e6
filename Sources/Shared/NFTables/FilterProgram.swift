import FoundationEssentials
import Processes

/// Runs a command that changes firewall rules, such as `nft` or `iptables`.
///
/// It uses no shell, passes a minimal environment and has a timeout.
public struct FilterProgram: Sendable {
    /// The program and its leading arguments. A name without a slash is searched in the system's folders.
    public var command: [String]
    public var timeLimit: Duration

    /// - Parameter command: Can begin with another program, such as `nsenter`, to run in a network namespace.
    public init(_ command: [String], timeLimit: Duration = .seconds(30)) {
        self.command = command
        self.timeLimit = timeLimit
    }

    /// Runs the program until it ends, even if the current task is cancelled: it takes only milliseconds.
    ///
    /// - Parameter onStart: Called with the process ID before the program reads its input.
    /// - Throws: `NFTablesError` if the program is missing or times out; `CancellationError` if the task was cancelled before the
    ///   start.
    public func run(
        _ arguments: [String], input: String = "", onStart: @escaping @Sendable (UInt32) -> Void = { _ in }
    ) async throws -> CommandResult {
        try Task.checkCancellation()
        let name = command.first ?? ""
        var program = Command(name, Array(command.dropFirst()) + arguments)
        program.inheritsEnvironment = false
        program.environment = ["PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C"]
        program.input = Data(input.utf8)
        program.timeout = timeLimit
        do {
            return try await Task { [program] in try await program.run(started: { onStart(UInt32($0)) }) }.value
        } catch let failure as CommandError {
            switch failure {
            case .notStarted: throw error(arguments, "program not found: install \(name)")
            case .timedOut: throw error(arguments, "timed out after \(timeLimit.components.seconds) s")
            case .failed: throw error(arguments, "\(failure)")
            }
        }
    }

    func error(_ arguments: [String], _ message: String) -> NFTablesError {
        NFTablesError(command: (command + arguments).joined(separator: " "), message: message)
    }
}
