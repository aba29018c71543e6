import Basics
import Foundation
import LabFile
import MachineHost
import Processes

/// The command of `lab run -- COMMAND`. It runs after the steps, on this program's terminal.
public struct TestCommand: Sendable {
    /// A program that does not exist, or is not executable.
    public struct Unusable: Error, CustomStringConvertible {
        public let description: String
        /// The status with which a shell would end.
        public let exitStatus: Int32
    }

    let words: [String]
    /// Sends the command's output to standard error, because standard output is for JSON.
    let printsToErrors: Bool
    /// Clears the terminal of progress lines.
    let willStart: @Sendable () -> Void

    /// The status of a command that has exceeded its time, as with timeout(1).
    static let timeoutStatus: Int32 = 124

    public init(_ words: [String], printsToErrors: Bool = false, willStart: @escaping @Sendable () -> Void = {}) {
        (self.words, self.printsToErrors, self.willStart) = (words, printsToErrors, willStart)
    }

    var text: String { ShellWord.quote(all: words) }

    /// - Throws: ``Unusable``.
    func check() throws {
        let program = words[0]
        var isFolder: ObjCBool = false
        let exists = program.contains("/") && FileManager.default.fileExists(atPath: program, isDirectory: &isFolder)
        // The steps and the command get the folder of these programs in their PATH.
        guard isFolder.boolValue || Command.path(of: program) == nil, !["lab", "machine", "docker-machine"].contains(program)
        else {
            return
        }
        if exists { throw Unusable(description: "cannot run \(program): it is not an executable file", exitStatus: 126) }
        let advice = program.contains(" ") ? "give each word as an argument, or use sh -c" : "install it, or give its path"
        throw Unusable(description: "cannot run \(program.quoted()): command not found; \(advice)", exitStatus: 127)
    }

    /// Runs the command, and ends the processes that it leaves.
    ///
    /// - Parameter position: the end of the steps.
    /// - Throws: ``StepError``, or `CancellationError`.
    func run(on lab: Workspace, at position: ScenarioProgress, until deadline: Instant?) async throws -> (
        status: Int32, verdict: StepResult.Verdict
    ) {
        do {
            let addresses = MachineAddresses(of: try await lab.machines())
            let run = CommandRun(
                id: lab.scope.id, addresses: addresses.byMachine, subnet: addresses.subnet, ownership: lab.scope.ownership,
                source: lab.source)
            try lab.store.begin(run, of: lab.name)
            let environment = try await CommandEnvironment(lab: lab, run: run, position: position).variables()
            lab.events(.note("$ \(text)"))
            willStart()
            let status = try await execute(in: environment, as: run, until: deadline)
            await lab.store.endRun(of: lab.name)
            let mismatch = status.map { Mismatch(expected: "exit status 0", actual: "it was \($0)") } ?? Self.timeout
            return (status ?? Self.timeoutStatus, status == 0 ? .passed : .failed([mismatch]))
        } catch {
            await lab.store.endRun(of: lab.name)
            try Task.checkCancellation()
            throw StepError(description: "cannot prepare the lab for the command: \(error)")
        }
    }

    private static let timeout = Mismatch(expected: "the command to end within the time of --timeout", actual: "it was stopped")

    /// The command stays in this program's process group, so that the terminal's Ctrl-C and Ctrl-Z reach both.
    ///
    /// - Returns: nil after the deadline.
    private func execute(in environment: [String: String], as run: CommandRun, until deadline: Instant?)
        async throws -> Int32?
    {
        let redirection = printsToErrors ? ["bash", "-c", #"exec "$@" >&2"#, "bash"] : []
        var command = Command("setpriv", ["--pdeathsig", "TERM", "--"] + redirection + words)
        (command.environment, command.inheritsEnvironment) = (environment.mapValues { $0 }, false)
        let (statuses, ending) = AsyncThrowingStream<Int32, any Error>.makeStream()
        let process = Task.detached { [command] in
            do { ending.yield(try await command.runAttached()) } catch { ending.finish(throwing: error) }
        }
        let timer = Task.detached {
            guard let deadline else { return }
            try await Time.sleep(until: deadline)
            ending.finish()
        }
        defer { timer.cancel() }
        for try await status in statuses { return status }
        // After Ctrl-C, the command is cleaning up already.
        let grace: Duration = Task.isCancelled ? .seconds(3) : .zero
        try await uninterrupted { await run.endProcesses(after: grace) }
        // This kills a command that has cleared its environment.
        process.cancel()
        await process.value
        try Task.checkCancellation()
        return nil
    }
}
