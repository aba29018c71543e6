/// `resume`: continues suspended machines, which keep their addresses.
enum ResumeCommand {
    static let verb = Verb(
        "resume", usage: "Resume a suspended machine", description: Verb.severalMachines, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let names = try session.existingMachineNames()
        try await Progress.show { log in try await session.machines.resume(names, log: log) }
        return 0
    }
}
