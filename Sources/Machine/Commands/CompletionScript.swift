import GoTemplate

/// `completion`: prints a script that completes commands, flags, machine names and some flag values.
enum CompletionScript {
    static let verb = Verb(
        "completion", usage: "Print a shell completion script", argumentsUsage: "bash|zsh|fish", run: run)

    static func run(_ session: Session) async throws -> Int32 {
        guard session.names.count == 1, let shell = session.names.first else {
            throw UsageError(
                output: session.invocation.help,
                message: "Error: Expected one shell as an argument: \(CompletionModel.shells.joined(separator: ", "))")
        }
        Terminal.raw(try text(shell: shell, program: session.program))
        return 0
    }

    /// - Parameter program: the name of the program to complete.
    /// - Throws: `UsageError` for an unknown shell.
    static func text(shell: String, program: String) throws(UsageError) -> String {
        let model = CompletionModel(program: program, commands: CommandTable.all(program: program))
        switch shell {
        case "bash": return BashCompletion.text(model)
        case "zsh": return ZshCompletion.text(model)
        case "fish": return FishCompletion.text(model)
        default:
            let shells = CompletionModel.shells.joined(separator: ", ")
            throw UsageError(message: "There is no completion for \(goQuote(shell)); choose one of \(shells).")
        }
    }
}
