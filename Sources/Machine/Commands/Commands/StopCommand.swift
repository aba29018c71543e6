/// `stop`: shuts machines down.
enum StopCommand {
    static let verb = Verb(
        "stop", usage: "Stop a machine", description: Verb.severalMachines, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        try await Progress.show { log in try await session.forEachMachine { try await $0.stop(log: log) } }
        return 0
    }
}
