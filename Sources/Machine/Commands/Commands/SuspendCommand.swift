/// `suspend`: saves the memory of machines to disk and stops them.
///
/// All machines are suspended at the same instant, so that their connections and timeouts survive.
enum SuspendCommand {
    static let verb = Verb(
        "suspend", usage: "Save a machine's RAM to disk and stop it", description: Verb.severalMachines, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let names = try session.existingMachineNames()
        try await Progress.show { log in try await session.machines.suspend(names, log: log) }
        return 0
    }
}
