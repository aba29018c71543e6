/// `url`: prints the address of a machine's engine.
enum URLCommand {
    static let verb = Verb(
        "url", usage: "Get the URL of a machine", description: Verb.oneMachine, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        Terminal.out(try await session.machines.machine(try session.machineName()).url())
        return 0
    }
}
