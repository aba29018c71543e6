import GoFlags

/// The commands, used for parsing, help and completion. Each is declared beside its code.
enum CommandTable {
    /// All commands, in alphabetical order.
    /// - Parameter program: the name the program was run under, which some descriptions contain.
    static func all(program: String) -> [Command] {
        let help = Command(
            "help", aliases: ["h"], usage: "Shows a list of commands or help for one command", argumentsUsage: "[command]")
        return groups(program: program).flatMap(\.verbs).map(\.syntax).sorted { $0.name < $1.name } + [help]
    }

    /// Returns the help of the program. Under the name docker-machine, it has the layout of that program.
    static func help(program: String, version: String, flags: [Flag]) -> String {
        let usage = "Create and manage machines running Docker."
        guard program != "docker-machine" else {
            return Help.program(
                name: program, usage: usage, version: version, flags: flags, sections: [("Commands", all(program: program))])
        }
        let examples = """
            Examples:
              \(program) create n1 n2         Create two virtual machines
              eval $(\(program) env n1)       Point the docker client at the first one
              \(program) ssh n2 docker info   Run a command on the second one
            """
        return Help.program(
            name: program, usage: "\(usage)\n\n\(examples)", version: version, flags: flags,
            sections: groups(program: program).map { ("\($0.title) commands", $0.verbs.map(\.syntax)) })
    }

    /// Runs the command that a command line names.
    static func run(_ session: Session) async throws -> Int32 {
        var (run, verbs) = (nil as Verb.Run?, groups(program: session.program).flatMap(\.verbs))
        for name in session.invocation.path {
            let verb = verbs.first { $0.syntax.name == name }
            (run, verbs) = (verb?.run, verb?.verbs ?? [])
        }
        guard let run else { preconditionFailure("`CommandLineReader` accepts only the commands of this table") }
        return try await run(session)
    }

    private static func groups(program: String) -> [(title: String, verbs: [Verb])] {
        let lifecycle = [
            CreateCommand.verb(program: program), RemoveCommand.verb, StartCommand.verb, StopCommand.verb, RestartCommand.verb,
            KillCommand.verb, SuspendCommand.verb, ResumeCommand.verb,
        ]
        let connection = [
            EnvCommand.verb, ConfigCommand.verb, SSHCommand.verb, CopyCommand.verb, MountCommand.verb, ConsoleCommand.verb,
            ShareCommand.verb.hidden,
        ]
        let information = [
            ListCommand.verb, StatusCommand.verb, InspectCommand.verb, IPCommand.verb, URLCommand.verb, ActiveCommand.verb,
            VersionCommand.verb,
        ]
        return [
            ("Lifecycle", lifecycle), ("Connection", connection), ("Information", information),
            ("Maintenance", [SetCommand.verb, UpgradeCommand.verb, ProvisionCommand.verb, RegenerateCertsCommand.verb]),
            (
                "Host",
                [
                    DoctorCommand.verb, ImageCommands.verb, RegistryCommands.verb, CompletionScript.verb, UninstallCommand.verb,
                    GuardCommand.verb.hidden,
                ]
            ),
        ]
    }
}
