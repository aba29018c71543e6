import GoFlags

/// The commands, used for parsing, help and completion. Each is declared beside its code.
enum CommandTable {
    /// All commands, in the order of the help text.
    /// - Parameter program: the name the program was run under, which some descriptions contain.
    static func all(program: String) -> [Command] {
        let help = Command(
            "help", aliases: ["h"], usage: "Shows a list of commands or help for one command", argumentsUsage: "[command]")
        return verbs(program: program).map(\.syntax) + [help]
    }

    /// Runs the command that a command line names.
    static func run(_ session: Session) async throws -> Int32 {
        var (run, verbs) = (nil as Verb.Run?, verbs(program: session.program))
        for name in session.invocation.path {
            let verb = verbs.first { $0.syntax.name == name }
            (run, verbs) = (verb?.run, verb?.verbs ?? [])
        }
        guard let run else { preconditionFailure("`CommandLineReader` accepts only the commands of this table") }
        return try await run(session)
    }

    private static func verbs(program: String) -> [Verb] {
        [
            ActiveCommand.verb, CompletionCommand.verb, ConfigCommand.verb, ConsoleCommand.verb,
            CreateCommand.verb(program: program), DoctorCommand.verb, EnvCommand.verb, ImageCommands.verb, InspectCommand.verb,
            IPCommand.verb, KillCommand.verb, ListCommand.verb, MountCommand.verb, ProvisionCommand.verb,
            RegenerateCertsCommand.verb, RegistryCommands.verb, RestartCommand.verb, ResumeCommand.verb, RemoveCommand.verb,
            CopyCommand.verb, SetCommand.verb, ShareCommand.verb, SSHCommand.verb, StartCommand.verb, StatusCommand.verb,
            StopCommand.verb,
            SuspendCommand.verb, UpgradeCommand.verb, URLCommand.verb, VersionCommand.verb,
        ]
    }
}
