/// `provision`: configures the engines of existing machines again.
enum ProvisionCommand {
    static let verb = Verb(
        "provision", usage: "Re-provision existing machines", description: Verb.severalMachines, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        try await Progress.show { log in
            try await session.machines.updateSwarmd(inSwarmsOf: session.machineNames(), log: log)
            try await session.forEachMachine { try await $0.provision(log: log) }
        }
        return 0
    }
}
