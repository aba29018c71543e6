import Foundation
import Processes

/// Receives the output of a running command as it arrives, on any thread.
public typealias OutputHandler = @Sendable (Processes.OutputStream, Data) -> Void

/// Exit status (128 + N after signal N) and output of a command.
public typealias CommandResult = Processes.CommandResult

/// Runs commands on machines and on the host.
public protocol Shells: Sendable {
    /// Runs a command as `docker-machine ssh NAME` does: in the login shell of the user `docker`.
    ///
    /// - Throws: ``CommandTimedOut`` after `timeout`, or another error if the machine cannot be reached. A failed command is
    ///   not an error; see its exit status.
    func run(
        _ command: String, on name: String, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult

    /// Runs a command as ``run(_:on:input:timeout:output:)`` does, but keeps none of its output. Returns its exit status.
    func stream(_ command: String, on name: String, timeout: Duration, output: @escaping OutputHandler) async throws -> Int32

    /// Runs a command on the host with `bash -c`.
    ///
    /// - Throws: ``CommandTimedOut`` after `timeout`.
    func runOnHost(
        _ command: String, directory: URL, environment: LabEnvironment, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult

    /// Attaches the terminal to a shell on the machine and returns the shell's exit status.
    func shell(on name: String, asRoot: Bool) async throws -> Int32

    /// Runs a command with this program's standard input, and returns its exit status.
    func runAttached(_ command: String, on name: String, output: @escaping OutputHandler) async throws -> Int32

    /// The section of an ssh_config(5) for a machine, also for one that is off.
    func sshConfiguration(of name: String) async throws -> String

    /// The last lines of a machine's serial console; nil if they cannot be read.
    func consoleTail(of name: String) async -> String?
}

extension Shells {
    public func stream(_ command: String, on name: String, timeout: Duration, output: @escaping OutputHandler) async throws
        -> Int32
    {
        try await run(command, on: name, input: nil, timeout: timeout, output: output).status
    }

    /// Runs the command without input, for fleets that have no terminal.
    public func runAttached(_ command: String, on name: String, output: @escaping OutputHandler) async throws -> Int32 {
        try await run(command, on: name, input: nil, timeout: .seconds(86400), output: output).status
    }

    /// Attaches the terminal to a shell of the user `docker`.
    public func shell(on name: String) async throws -> Int32 { try await shell(on: name, asRoot: false) }
}
