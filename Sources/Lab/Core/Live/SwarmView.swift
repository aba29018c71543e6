import Basics
import DockerAPI

/// The swarm as reported by the machines of a lab.
struct SwarmView: Sendable {
    /// In file order.
    var machines: [String]
    /// By machine. Machines that do not respond are missing.
    var infos: [String: SwarmInfo]
    /// The nodes as seen by the first available manager; nil without one.
    var nodes: [SwarmNode]?

    /// True for a machine that does not respond. Its node stays ready until the managers notice.
    func isOff(_ machine: String) -> Bool { machines.contains(machine) && infos[machine] == nil }

    /// Time limit for one request. A machine that does not respond in time counts as unavailable.
    static let requestTimeout = Duration.seconds(10)

    /// - Parameter known: recent answers. Their machines are not asked again, because an emulated one needs half a second to answer.
    static func capture(_ lab: Workspace, known: [String: SwarmInfo] = [:]) async throws -> SwarmView {
        let machines = try await lab.machines()
        let fleet = lab.fleet
        let running = machines.filter { $0.state == .running }.map(\.name)
        let infos = await ask(running.filter { known[$0] == nil }, of: fleet) { try await $0.info() }
            .merging(known.filter { running.contains($0.key) }) { $1 }
        try Task.checkCancellation()
        var view = SwarmView(machines: machines.map(\.name), infos: infos)
        for machine in machines where infos[machine.name]?.controlAvailable ?? false {
            view.nodes = try? await withTimeout(requestTimeout) { try await fleet.swarm(of: machine.name).nodes() }
            if view.nodes != nil { break }
        }
        try Task.checkCancellation()
        return view
    }

    /// Sends a request to several machines at once, and returns the answers that arrive in time, by machine.
    static func ask<Answer: Sendable>(
        _ machines: [String], of fleet: any Fleet, _ request: @escaping @Sendable (any SwarmClient) async throws -> Answer
    ) async -> [String: Answer] {
        let answers = await mapConcurrently(machines) { machine in
            try? await withTimeout(requestTimeout) { try await request(fleet.swarm(of: machine)) }
        }
        return zip(machines, answers).reduce(into: [:]) { $0[$1.0] = $1.1 }
    }
}
