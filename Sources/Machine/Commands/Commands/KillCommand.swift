/// `kill`: powers machines off without a shutdown.
enum KillCommand {
    static let verb = Verb(
        "kill", usage: "Kill a machine", description: Verb.severalMachines, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        try await Progress.show { log in try await session.forEachMachine { try await $0.kill(log: log) } }
        return 0
    }
}
