import ArgumentParser
import Foundation
import LabCore
import LabFile
import MachineCore
import Processes
import SwarmlabVersion

/// The command line program `lab`.
public enum LabProgram {
    /// Parses the arguments, runs the command and exits with its status:
    ///
    /// - 0: success
    /// - 1: a negative result, such as a failed expectation or an invalid file
    /// - 2: the command could not do its work
    /// - 64: invalid arguments
    /// - 130: interrupted
    /// - 141: the reader of the output has left
    ///
    /// - Parameter makeFleet: connects to the machines; called only by commands that need them.
    public static func main(_ arguments: [String]? = nil, fleet makeFleet: @escaping MakeFleet) async -> Never {
        BrokenPipes.turnIntoErrors()
        let end = ProgramEnd()
        let context = CommandContext(
            makeFleet: { options in
                // A command without machines has nothing to clean up, so until now signals end the process at once.
                end.catchSignals()
                return try await makeFleet(options)
            }, write: end.write, catchInterruptions: end.catchSignals, outliveOutput: end.outliveOutput)
        endProcess(status: await end.run { await run(arguments ?? Array(CommandLine.arguments.dropFirst()), in: context) })
    }

    /// Runs a command and returns its exit status. Cancelling the task interrupts it.
    static func run(_ arguments: [String], in context: CommandContext) async -> Int32 {
        await CommandContext.$current.withValue(context) {
            let words = withoutLeadingOptions(arguments)
            if let hint = words.first.flatMap(VagrantCommands.hint) {
                Terminal.printError(hint)
                return ExitCode.validationFailure.rawValue
            }
            do {
                var command = try LabCommand.parseAsRoot(words)
                if let verb = command as? any LabVerb {
                    if verb.cleansUp { context.outliveOutput() }
                    var choice = HostChoice(verb, words)
                    if let host = try await choice.host() {
                        let remote = try await RemoteCommand(verb, choice.words, on: host)
                        let status = try await remote.run()
                        try await choice.remember(remote.connection)
                        return status
                    }
                }
                if var command = command as? any AsyncParsableCommand {
                    try await command.run()
                } else {
                    try command.run()
                }
                return 0
            } catch {
                let (status, message) = report(error)
                if let message, OutputOptions.wantsJSON(words) {
                    try? Terminal.print(
                        json: ErrorReport(event: words[0] == "run" ? "error" : nil, error: message, exitStatus: status))
                }
                return status
            }
        }
    }

    /// Accepts docker-machine's order, `lab -s STORE up`: passes leading options on through the environment, or behind the verb.
    private static func withoutLeadingOptions(_ arguments: [String]) -> [String] {
        let variables = [
            "-s": "MACHINE_STORAGE_PATH", "--storage-path": "MACHINE_STORAGE_PATH", "--libvirt-uri": "LIBVIRT_DEFAULT_URI",
        ]
        var rest = arguments[...]
        var host: [String] = []
        while let option = rest.first {
            let halves = option.split(separator: "=", maxSplits: 1).map(String.init)
            if option == "--host", rest.count > 1 {
                host = Array(rest.prefix(2))
                rest = rest.dropFirst(2)
                continue
            }
            if option.hasPrefix("--host=") {
                host = [option]
                rest = rest.dropFirst()
                continue
            }
            if halves.count == 2, option.hasPrefix("--"), let variable = variables[halves[0]] {
                setenv(variable, halves[1], 1)
                rest = rest.dropFirst()
            } else if let variable = variables[option], rest.count > 1 {
                setenv(variable, rest[rest.startIndex + 1], 1)
                rest = rest.dropFirst(2)
            } else {
                break
            }
        }
        return rest.prefix(1) + host + rest.dropFirst()
    }

    /// Prints the error, and returns the exit status for it.
    ///
    /// - Returns: no message if the command has printed its result.
    private static func report(_ error: any Error) -> (status: Int32, message: String?) {
        switch error {
        case let code as ExitCode: return (code.rawValue, nil)
        case is CancellationError:
            Terminal.printError("interrupted")
            return (130, "interrupted")
        case let invalid as InvalidLabFile:
            Terminal.write("\(invalid)\n".printable, to: .errors)
            return (2, invalid.description)
        default:
            // ArgumentParser formats help requests and invalid arguments.
            let code = LabCommand.exitCode(for: error)
            if code == .success || code == .validationFailure {
                let text = LabCommand.fullMessage(for: error)
                if !text.isEmpty { Terminal.write(text + "\n", to: code == .success ? .output : .errors) }
                return (code.rawValue, code == .success ? nil : LabCommand.message(for: error))
            }
            Terminal.printError("\(error)")
            return ((error as? TestCommand.Unusable)?.exitStatus ?? 2, "\(error)")
        }
    }
}

struct LabCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lab",
        abstract: "Create Docker Swarm clusters of virtual machines from a file, run scenarios on them and check the results.",
        discussion: """
            Examples:
              lab learn --page            Take the course in your browser.
              lab run tutorial-3-nodes    Watch the first tutorial run on three machines.
              lab try compose.yaml        Check that your stack starts on a swarm.

            Most commands take a lab: the path of its file, or its name while it is up. The default is the lab that $LAB names, \
            if it is up; otherwise lab.yaml in the current directory, or the only *.lab.yaml file there.
            """,
        version: Swarmlab.version,
        subcommands: [EndFaults.self],
        groupedSubcommands: [
            CommandGroup(name: "Learning", subcommands: [Learn.self, Open.self, ClassCommand.self]),
            CommandGroup(
                name: "Testing",
                subcommands: [
                    Try.self, Run.self, Reset.self, Deploy.self, Wait.self, Load.self, WriteEvidence.self,
                ]),
            CommandGroup(
                name: "Lifecycle",
                subcommands: [
                    Init.self, Up.self, Provision.self, Down.self, Status.self, List.self, Suspend.self, Resume.self,
                    Promote.self,
                    Demote.self,
                    Validate.self,
                    Pull.self, CacheCommand.self, HostCommand.self, Advise.self,
                ]),
            CommandGroup(
                name: "Fault and checkpoint",
                subcommands: [FaultCommand.self, Heal.self, CreateCheckpoint.self, Rewind.self, ListCheckpoints.self]),
            CommandGroup(
                name: "Connection",
                subcommands: [
                    SSH.self, Exec.self, Copy.self, Env.self, Forward.self, Logs.self, Explain.self, Graph.self,
                    SSHConfiguration.self,
                    PrintInventory.self,
                ]),
        ])
}
