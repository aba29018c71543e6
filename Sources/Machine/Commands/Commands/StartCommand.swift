/// `start`: starts machines.
enum StartCommand {
    static let verb = Verb(
        "start", usage: "Start a machine", description: Verb.severalMachines, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        try await Progress.show { log in try await session.forEachMachine { try await $0.start(log: log) } }
        Terminal.out(
            "Started machines may have new IP addresses. You may need to re-run the `\(session.program) env` command.")
        return 0
    }
}
