import Foundation
import MachineCore
import MachineModel
import Processes

/// The `machine` program: parses the command line, runs the command and reports errors.
public enum MachineProgram {
    /// Runs one command line, and ends the process. Ctrl-C and SIGTERM cancel the command, so that it can remove unfinished machines.
    public static func main(_ words: [String], environment: [String: String]) async -> Never {
        BrokenPipes.turnIntoErrors()
        let work = Task { await run(words, environment: environment) }
        Interruption.install {
            work.cancel()
        } again: {
            Terminal.error("Stopped. The next create or rm removes what is left.")
        }
        let status = await work.value
        // A closed pipe (`| head`) is not an error.
        guard let failure = StandardStream.output.failure, !failure.isClosedPipe else { endProcess(status: status) }
        Terminal.error("cannot write to standard output: \(failure)")
        endProcess(status: status == 0 ? 1 : status)
    }

    /// Runs one command line.
    ///
    /// - Parameter words: `argv`, including the program's name.
    /// - Returns: the exit status: 0, 1 for an error, 3 for a failed check before `create`, or the status of `ssh`.
    public static func run(_ words: [String], environment: [String: String]) async -> Int32 {
        let reader = CommandLineReader(
            program: words.first ?? "machine", version: VersionCommand.version, environment: environment)
        do {
            switch try reader.read(Array(words.dropFirst())) {
            case .help(let text): Terminal.raw(text)
            case .version(let text): Terminal.out(text)
            case .run(let invocation):
                return try await CommandTable.run(Session(invocation, environment: environment, words: words))
            }
            return 0
        } catch let error as UsageError {
            if !error.output.isEmpty { Terminal.raw(error.output) }
            Terminal.error(error.message)
            return 1
        } catch is CancellationError {
            Terminal.error("Interrupted.")
            return 130
        } catch let error as MachineError {
            Terminal.error(error.description)
            if case .preCreateCheck = error { return 3 }
            return 1
        } catch {
            Terminal.error("\(error)")
            return 1
        }
    }
}
