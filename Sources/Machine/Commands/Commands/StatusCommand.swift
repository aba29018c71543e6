import MachineModel

/// `status`: prints a machine's state.
enum StatusCommand {
    static let verb = Verb(
        "status", usage: "Get the status of a machine", description: Verb.oneMachine, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let name = try session.machineName()
        let machine = try session.machines.machine(name)
        do { Terminal.out(try await machine.state().rawValue) } catch {
            throw MachineError.failed("error getting state for host \(name): \(error)")
        }
        return 0
    }
}
