import Foundation

/// A stand-in for the host, for a learner who must not have a shell there. It does the solutions and checks that a lesson has for the host.
public protocol Workstation: Sendable {
    /// Runs a command in the session of the learner's shell.
    ///
    /// - Throws: ``CommandTimedOut`` after `timeout`.
    func run(
        _ command: String, isStrict: Bool, changesSession: Bool, input: Data?, timeout: Duration, output: @escaping OutputHandler
    ) async throws -> CommandResult
}
