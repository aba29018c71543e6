import Basics
import MachineModel

/// `rm`: removes machines after a confirmation.
enum RemoveCommand {
    static let verb = Verb(
        "rm", usage: "Remove a machine", description: Verb.severalMachines,
        flags: [
            .bool(
                "force, f",
                usage: "Remove local configuration even if machine cannot be removed, also implies an automatic yes (`-y`)"),
            .bool("y", usage: "Do not ask for confirmation"),
        ], run: run)

    static func run(_ session: Session) async throws -> Int32 {
        guard !session.names.isEmpty else {
            throw UsageError(
                output: session.invocation.help,
                message: "Error: Expected to get one or more machine names as arguments")
        }
        let force = session.invocation.flags.bool("force")
        Terminal.out(Prompt.removal(of: session.names))
        if !force && !session.invocation.flags.bool("y") {
            guard Prompt.isYes(Terminal.ask(Prompt.confirmRemoval)) else { return 0 }
        }
        await session.machines.recover(log: Terminal.out)
        let outcomes = await resultsConcurrently(session.names) {
            try await session.machines.machine($0).remove(log: Terminal.out)
        }
        var failed = false
        for (name, outcome) in zip(session.names, outcomes) {
            do {
                try outcome.get()
                Terminal.out(Prompt.removed(name))
            } catch {
                Terminal.error(Prompt.removalFailed(name, reason: "\(error)"))
                guard force else {
                    if case MachineError.unreadable = error {
                        Terminal.error(
                            "\"\(Program.name) rm -f \(name)\" removes its folder, but no virtual machine that belongs to it.")
                    }
                    failed = true
                    continue
                }
                if session.machines.store.exists(name) {
                    try session.machines.forget(name)
                    Terminal.out(Prompt.removed(name))
                } else {
                    Terminal.error(Prompt.cannotForget(name))
                }
            }
        }
        return failed ? 1 : 0
    }
}
