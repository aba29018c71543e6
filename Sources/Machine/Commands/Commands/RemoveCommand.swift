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
        var failed = false
        for (name, outcome) in await remove(session.names, session) {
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

    /// Removes machines at the same time, and returns the results in the order of the names.
    private static func remove(_ names: [String], _ session: Session) async -> [(String, Result<Void, any Error>)] {
        await withTaskGroup(of: (Int, Result<Void, any Error>).self) { group in
            for (index, name) in names.enumerated() {
                group.addTask {
                    do { return (index, .success(try await session.machines.machine(name).remove(log: Terminal.out))) } catch {
                        return (index, .failure(error))
                    }
                }
            }
            return await group.reduce(into: []) { $0.append($1) }.sorted { $0.0 < $1.0 }.map { (names[$0], $1) }
        }
    }
}
