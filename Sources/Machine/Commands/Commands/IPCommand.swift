import MachineModel

/// `ip`: prints the addresses of machines, in the order of the names. docker-machine's order was random.
enum IPCommand {
    static let verb = Verb(
        "ip", usage: "Get the IP address of a machine", description: Verb.severalMachines, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let machines = try session.machineNames().map { try session.machines.machine($0) }
        var failures: [String] = []
        for machine in machines {
            do { Terminal.out(try await machine.address()) } catch {
                failures.append("Error getting IP address: \(error)")
            }
        }
        guard failures.isEmpty else { throw MachineError.failed(failures.joined(separator: "\n")) }
        return 0
    }
}
