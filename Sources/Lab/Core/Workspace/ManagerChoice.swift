import DockerAPI
import LabFile

extension Workspace {
    /// Returns the first machine that answers as a manager with a quorum.
    ///
    /// - Throws: ``LabError`` with the answer of each machine if none does.
    package func answeringManager(within limit: Duration) async throws -> String {
        let running = try await machines().filter { $0.state == .running }
        guard !running.isEmpty else {
            throw LabError("no machine of lab \"\(name)\" is running; start them with \(command("up"))")
        }
        let search = await ManagerSearch(among: running) { [fleet] machine in
            _ = try await withTimeout(limit) { try await fleet.engines.swarm(of: machine.name).nodes() }
        }
        try Task.checkCancellation()
        guard let manager = search.manager else {
            throw LabError((["no manager answers"] + search.problems.map { String($0.prefix(250)) }).joined(separator: "\n"))
        }
        return manager.name
    }

    /// Returns the services of the swarm, for a report; none if no manager answers soon.
    func services() async -> [SwarmService] {
        let limit = capabilities.timeout(native: .seconds(5), emulated: .seconds(15))
        guard let manager = try? await answeringManager(within: limit) else { return [] }
        return (try? await withTimeout(limit) { try await fleet.engines.swarm(of: manager).services() }) ?? []
    }
}

/// Sends a request that only a manager answers to all machines at once, and ends with the first success.
struct ManagerSearch {
    let manager: FleetMachine?
    /// A line for each machine whose request has failed, in name order.
    let problems: [String]

    init(among machines: [FleetMachine], request: @escaping @Sendable (FleetMachine) async throws -> Void) async {
        (manager, problems) = await withTaskGroup(of: (FleetMachine, problem: String?).self) { group in
            for machine in machines {
                group.addTask {
                    do { try await request(machine) } catch { return (machine, "\(error)") }
                    return (machine, nil)
                }
            }
            defer { group.cancelAll() }
            var problems: [String] = []
            for await (machine, problem) in group {
                guard let problem else { return (machine, []) }
                problems.append("\(machine.name): \(problem)")
            }
            return (nil, problems.sorted())
        }
    }
}
