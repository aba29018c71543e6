import FoundationEssentials
import Glibc
import GoFlags
import Logging
import NIOPosix
import Processes

/// `swarm`: classic Swarm, which combines many engines to one Docker host.
enum Program {
    /// The release of the original whose behaviour this program reproduces.
    static let version = "1.2.9"

    static func run(_ words: [String], environment: [String: String]) async throws {
        let global = try FlagSet(CommandTable.globalFlags).parse(words, environment: environment, stopAtFirstPositional: true)
        if global.bool("version") { return print("swarm version \(version) (swarmlab)") }
        guard let name = global.positionals.first, name != "help", !global.wantsHelp else {
            return print(
                Help.program(
                    name: "swarm", usage: "A Docker-native clustering system", version: version,
                    flags: CommandTable.globalFlags, sections: [("Commands", CommandTable.commands)]), terminator: "")
        }
        guard let command = CommandTable.commands.first(where: { $0.matches(name) }) else {
            throw ProgramError("No help topic for '\(name)'")
        }
        let flags = try command.parse(Array(global.positionals.dropFirst()), environment: environment)
        if flags.wantsHelp { return print(Help.command(command, path: "swarm \(command.name)"), terminator: "") }
        let logger = try logger(global)
        let group = MultiThreadedEventLoopGroup.singleton
        switch command.name {
        case "manage": try await ManageCommand.run(flags, environment: environment, group: group, logger: logger)
        case "join": try await JoinCommand.run(flags, environment: environment, group: group, logger: logger)
        case "list": try await ListCommand.run(flags, environment: environment, group: group)
        default:
            guard flags.positionals.isEmpty else {
                throw ProgramError("the `create` command takes no arguments. See 'swarm create --help'.")
            }
            throw ProgramError(
                "Docker has shut down the service that created tokens. Use consul://, etcd://, file:// or a list of addresses")
        }
    }

    private static func logger(_ flags: ParsedFlags) throws -> Logger {
        let levels: [String: Logger.Level] = [
            "debug": .debug, "info": .info, "warn": .warning, "warning": .warning, "error": .error, "fatal": .critical,
            "panic": .critical,
        ]
        let name = flags.string("log-level")
        guard let level = levels[name] else { throw ProgramError("not a valid logrus Level: \"\(name)\"") }
        let isDebug = flags.bool("debug") && flags.source(of: "log-level") == .defaultValue
        var logger = Logger(label: "swarm") { _ in TextLogHandler() }
        logger.logLevel = isDebug ? .debug : level
        return logger
    }
}

BrokenPipes.turnIntoErrors()
let work = Task {
    try await Program.run(Array(CommandLine.arguments.dropFirst()), environment: ProcessInfo.processInfo.environment)
}
// Without a handler, process 1 of a container ignores SIGTERM.
Interruption.install {
    work.cancel()
} again: {
}
do { try await work.value } catch is CancellationError {
    exit(0)
} catch {
    Logger(label: "swarm") { _ in TextLogHandler() }.critical("\(error)")
    exit(1)
}
