import DockerAPI
import Foundation
import LabFile
import MachineHost
import Processes

/// Watches services until they run steadily, and checks that they run the builds that were loaded for the lab.
public struct ServiceWait {
    public enum Selection: Sendable {
        /// All services of a new stack. The wait ends early if they fail.
        case stack(String)
        /// Services that may be recovering from a fault. The wait only ends early if an update has failed.
        case services([ServiceGoal])
    }

    private let lab: Workspace
    private let selection: Selection
    private let deadline: Instant
    /// False if tasks count as soon as they run, because the same services have proved that they stay.
    package var hasProbation = true
    /// True if the time that tasks have run before the wait counts for their probation.
    package var countsEarlierTime = false
    /// Values to mask in the output of failed tasks, besides the lab's secrets and those in the services' environments.
    package var secrets = Secrets()
    private var manager: String?
    /// The instants at which tasks were first seen running, by their IDs.
    private var starts: [String: Instant] = [:]

    /// The label with the name of the stack.
    static let stackLabel = "com.docker.stack.namespace"
    /// The age below which a task is not worth a login to ask for it.
    private static let leastAge: TimeInterval = 10

    /// - Parameter timeout: for the tasks to start. Tasks that run then get the time to prove that they stay.
    public init(_ lab: Workspace, for selection: Selection, timeout: Duration) {
        (self.lab, self.selection, deadline) = (lab, selection, .now + timeout)
    }

    /// - Returns: the last state of the services.
    /// - Throws: ``LabError`` if no manager answers in the end.
    public mutating func run() async throws -> StackStatus {
        var (failedChecks, shown) = (0, "")
        var healthStops = HealthStops()
        while true {
            if let reported = try await sample() {
                let machines = try await lab.machines()
                let inquiry = ContainerInquiry(lab: lab, nodes: reported.nodes, machines: machines)
                let sample = await healthStops.marking(reported, asking: inquiry)
                let status = healthStops.doubting(judge(sample, machines: machines))
                // The swarm needs a moment to create and to replace tasks.
                failedChecks = isHopeless(status) ? failedChecks + 1 : 0
                let mayProve = status.services.allSatisfy { $0.isComplete || $0.isOnProbation }
                if status.isComplete || failedChecks == 6 || .now >= deadline && !mayProve {
                    return try await explained(try await withBuildsChecked(status, sample, asking: inquiry), sample)
                }
                if countsEarlierTime, mayProve { await addEarlierTime(sample, asking: inquiry) }
                let progress = status.services.map { "\($0.name) \($0.running)/\($0.wanted)" }.joined(separator: ", ")
                if progress != shown { lab.events(.note("Services: \(progress)")) }
                shown = progress
            }
            try await Time.sleep(for: .milliseconds(500))
        }
    }

    /// Moves the starts of old tasks back, once. The next sample decides, so that the swarm can react to a change just before the wait.
    ///
    /// A manager's timestamps cannot tell their ages: it learns late that a container has ended, and rewinds and faults move the clocks.
    private mutating func addEarlierTime(_ sample: SwarmState, asking inquiry: ContainerInquiry) async {
        countsEarlierTime = false
        let limit = Int64((Date().timeIntervalSince1970 - Self.leastAge) * 1e9)
        let old = sample.tasks.filter { $0.status.state == "running" && $0.status.timestamp?.nanoseconds ?? .max < limit }
        let ages = await inquiry.answers(of: ShellScript(PackageResources.container_ages_sh), about: old, within: .seconds(4))
        for (task, seconds) in ages.compactMapValues({ UInt32($0) }) {
            starts[task] = .now - .seconds(seconds)
        }
    }

    /// Returns nil if no manager answers, and there is time to try again.
    private mutating func sample() async throws -> SwarmState? {
        // Emulated machines need seconds for an answer.
        let shortest = lab.capabilities.timeout(native: .seconds(5), emulated: .seconds(15))
        let limit = min(max(deadline - .now, shortest), .seconds(30))
        do {
            if manager == nil { manager = try await lab.answeringManager(within: limit) }
            let swarm = try await lab.fleet.engines.swarm(of: manager ?? "")
            return try await withTimeout(limit) { try await SwarmState(from: swarm) }
        } catch {
            try Task.checkCancellation()
            guard .now < deadline else {
                throw manager.map { LabError("the manager \($0) does not answer", cause: error) } ?? error
            }
            manager = nil
            return nil
        }
    }

    private mutating func judge(_ sample: SwarmState, machines: [FleetMachine]) -> StackStatus {
        // Managers take up to 15 s to notice a power failure.
        let off = machines.filter { $0.state == .stopped }.map(\.name)
        let (now, lost) = (Instant.now, Set(sample.nodes.filter { !$0.isReady || off.contains($0.hostname) }.map(\.id)))
        let tasks = sample.tasks.filter { !lost.contains($0.nodeID ?? "") }
        for task in tasks where task.status.state == "running" && starts[task.id] == nil { starts[task.id] = now }
        var (services, replicas, missing) = ([SwarmService](), [String: Int](), [StackStatus.Service]())
        switch selection {
        case .stack(let name):
            services = sample.services.filter { $0.spec.labels?[Self.stackLabel] == name }
            if services.isEmpty { missing = [.init(name: name, running: 0, wanted: 1, reason: "the stack has no services")] }
        case .services(let goals):
            for goal in goals {
                let named = sample.services.first { $0.spec.name == goal.name }
                if let service = named ?? sample.services.first(where: { goal.name.count >= 12 && $0.id.hasPrefix(goal.name) }) {
                    services.append(service)
                    replicas[service.id] = goal.replicas
                } else {
                    let known = sample.services.compactMap(\.spec.name).sorted().prefix(20).joined(separator: ", ")
                    let reason = "there is no such service" + (known.isEmpty ? "" : ", only \(known)")
                    missing.append(.init(name: goal.name, running: 0, wanted: goal.replicas ?? 1, reason: reason))
                }
            }
        }
        var status = StackStatus(services: services, tasks: tasks, replicas: replicas) {
            hasProbation ? now - starts[$0.id, default: now] : nil
        }
        status.services += missing
        return status
    }

    private func isHopeless(_ status: StackStatus) -> Bool {
        if case .stack = selection { status.hasFailed } else { status.services.contains(where: \.isStuck) }
    }

    /// Asks each node for the image of each task whose name was loaded. Nodes prefer a published image of the same name.
    private func withBuildsChecked(
        _ status: StackStatus, _ sample: SwarmState, asking inquiry: ContainerInquiry
    ) async throws -> StackStatus {
        var status = status
        for (index, judged) in status.services.enumerated() where judged.isComplete {
            guard let service = sample.services.first(where: { $0.spec.name == judged.name }),
                let name = service.spec.taskTemplate.container?.image?.prefix(while: { $0 != "@" }),
                let build = lab.store.images(of: lab.name).image(named: String(name))
            else { continue }
            let tasks = sample.tasks.filter { $0.serviceID == service.id && $0.isWanted && $0.status.state == "running" }
            let byMachine = Dictionary(grouping: tasks) { inquiry.machine(of: $0)?.name }
            for machine in inquiry.machines.map(\.name) {
                let containers = byMachine[machine, default: []].compactMap(\.status.container?.id)
                guard !containers.isEmpty else { continue }
                let images = try await text(
                    of: "docker inspect --format '{{.Image}}' -- \(ShellWord.quote(all: containers))", on: machine)
                guard images.count != containers.count || !images.allSatisfy(build.hasID) else { continue }
                status.services[index].reason =
                    "\(machine) does not run the build of \(name) that was loaded: deploy with lab deploy, or use the image \(build.exactName)"
            }
        }
        return status
    }

    private func explained(_ status: StackStatus, _ sample: SwarmState) async throws -> StackStatus {
        var status = status
        var secrets = lab.secrets()
        secrets.add(self.secrets)
        secrets.add(in: sample.services)
        for (index, service) in status.services.enumerated() {
            status.services[index].reason = service.reason.map(secrets.masking(message:))
            status.services[index].earlierFailures = service.earlierFailures.map(secrets.masking(message:))
            // A task without a node has no log.
            guard let task = service.failedTask, let manager,
                sample.tasks.contains(where: { $0.id == task && $0.nodeID?.isEmpty == false })
            else { continue }
            let command = "timeout 20 docker service logs --raw --tail 5 -- \(ShellWord.quote(task)) 2>&1 | cut --bytes -64000"
            let lines = (try? await text(of: command, on: manager)) ?? []
            status.services[index].output = lines.suffix(5).map { String(secrets.masking($0).prefix(300)) }
        }
        return status
    }

    private func text(of command: String, on machine: String) async throws -> [String] {
        try await lab.fleet.shells.run(command, on: machine, input: nil, timeout: .seconds(60), output: { _, _ in }).text
            .nonEmptyLines
    }
}

extension StackStatus {
    /// The services that do not run, as the failures of a step.
    var mismatches: [Mismatch] {
        guard !services.isEmpty else { return [Mismatch(expected: "services to run", actual: "there are none")] }
        return services.compactMap { service in
            service.reason.map { reason in
                Mismatch(
                    expected: "service \(service.name) to run (\(service.running)/\(service.wanted))",
                    actual: ([reason] + service.output.map { "| \($0)" }).joined(separator: "\n"))
            }
        }
    }
}
