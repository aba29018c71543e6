import LabFile
import MachineHost

/// Follows the TCP ports at which programs listen on the machines outside of the swarm.
public struct ServerWatch: Sendable {
    public struct Server: Sendable, Hashable {
        public let machine: String
        public let address: String
        public let port: Int
    }

    private let lab: Workspace

    /// SSH, name services, and Docker's own ports.
    private static let systemPorts: Set = [22, 53, 111, 2376, 2377, 5355, 7946]
    /// A machine could otherwise use up the ports of this computer.
    private static let maxPorts = 100

    public init(_ lab: Workspace) { self.lab = lab }

    /// Reports the servers every few seconds, in the order of the lab file, until the task is cancelled.
    public func run(_ report: ([Server]) async -> Void) async throws {
        let names = lab.topology.machines.filter { $0.role == .none }.map(\.name)
        while !names.isEmpty {
            let machines = try await lab.machines().filter { names.contains($0.name) && $0.state == .running && !$0.isHeld }
            let states = await lab.fleet.engines.ask(machines.map(\.name)) { try await $0.info().localNodeState }
            var servers: [Server] = []
            for machine in machines where states[machine.name] != "active" { servers += await self.servers(on: machine) }
            await report(servers)
            try await Time.sleep(for: .seconds(3))
        }
    }

    private func servers(on machine: FleetMachine) async -> [Server] {
        let command = "grep -hs ' 0A ' /proc/net/tcp /proc/net/tcp6 | head -n 1000"
        let result = try? await lab.fleet.shells.run(command, on: machine.name, input: nil, timeout: .seconds(30)) { _, _ in }
        guard let address = machine.address else { return [] }
        return Self.ports(in: result?.text ?? "").map { Server(machine: machine.name, address: address, port: $0) }
    }

    /// Returns the ports in lines of `/proc/net/tcp` (proc(5)), except those of loopback addresses.
    static func ports(in table: String) -> [Int] {
        let sockets = table.matches(of: #/: ([0-9A-F]+):([0-9A-F]{4}) 0+:0000 0A /#)
        // The bytes of each word are in reverse order.
        let reachable = sockets.filter { !$0.1.hasSuffix("7F") && !$0.1.hasSuffix("000000000000000001000000") }
        let ports = Set(reachable.compactMap { Int($0.2, radix: 16) }).subtracting(systemPorts)
        return Array(ports.sorted().prefix(maxPorts))
    }
}
