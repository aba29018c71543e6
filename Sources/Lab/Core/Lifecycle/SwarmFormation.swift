import Basics
import DockerAPI
import DockerAPIClient
import Foundation
import LabFile
import MachineHost
import MachineModel

/// Forms the swarm of a lab, or repairs one that differs from the lab file.
struct SwarmFormation: Sendable {
    let lab: Workspace
    let timeout: Duration
    let parallel: Int
    /// The longest pause between two requests.
    let pause: Duration
    /// Time limit for an election after managers have started. It takes 10 to 20 seconds on idle machines.
    var electionTime: Duration = .seconds(120)

    init(_ lab: Workspace, timeout: Duration, parallel: Int) {
        self.lab = lab
        self.timeout = timeout
        self.parallel = parallel
        // A short timeout needs a shorter pause.
        pause = min(.seconds(1), max(timeout / 20, .milliseconds(5)))
    }

    /// Returns pauses that grow, because most changes take less than a second.
    private func polling(within time: Duration) -> Polling {
        Polling(within: time, every: pause, beginningWith: .milliseconds(50))
    }

    /// The port on which managers accept other nodes.
    static let port = 2377

    struct Member: Sendable {
        var machine: TopologyMachine
        var address: String
        var control: any SwarmClient
        var info: SwarmInfo
    }

    /// Returns the changes, one line each.
    func form() async throws -> [String] {
        guard !lab.topology.members.isEmpty else { return [] }
        var changes: [String] = []
        var members = try await inspectMembersWithManager()
        let leader = try await findOrStartManager(&members, &changes)
        let swarm: String? =
            if let cluster = leader.info.cluster { cluster.id } else { try await leader.control.info().cluster?.id }
        try await leaveOtherSwarms(&members, swarm, leader, &changes)
        let nodes = try await leader.control.nodes()
        // The leader is known to respond.
        let first = ["\(leader.address):\(Self.port)"]
        let tokens = try await leader.control.joinTokens()
        let outside = members.filter { member in
            member.info.localNodeState != "active" || !nodes.contains { $0.id == member.info.nodeID }
        }
        let workers = outside.filter { $0.machine.role == .worker }
        async let joinedWorkers: Void = forEachConcurrently(workers, limit: parallel) {
            try await join($0, token: tokens.worker, first)
        }
        // One after the other, because each changes the quorum.
        var managers = first
        for member in outside where member.machine.role == .manager {
            try await join(member, token: tokens.manager, managers)
            managers.append("\(member.address):\(Self.port)")
            changes.append("\(member.machine.name) joined as manager")
        }
        try await joinedWorkers
        changes += workers.map { "\($0.machine.name) joined as worker" }
        changes += try await waitUntilComplete(leader, replacing: formerNodes(of: outside, among: nodes))
        if !outside.isEmpty { await removeNamelessNodes(since: nodes, leader) }
        return changes
    }

    /// Returns the IDs of the nodes that earlier machines with these names have left. A computer outside of the lab may have such a name,
    /// too, but it has an address in another network, or that of another machine.
    private func formerNodes(of members: [Member], among nodes: [SwarmNode]) async throws -> Set<String> {
        guard !members.isEmpty else { return [] }
        let machines = try await lab.fleet.lifecycle.machines()
        let former = nodes.filter { node in
            guard members.contains(where: { $0.machine.name == node.hostname }), let address = node.status.address,
                let machine = machines.first(where: { $0.name == node.hostname })
            else { return false }
            let subnet = machine.subnet.flatMap { try? MachineSubnet($0) } ?? .standard
            return address == machine.address || subnet.canHold(address) && !machines.contains { $0.address == address }
        }
        return Set(former.map(\.id))
    }

    /// Removes the nodes that Docker keeps of failed joins. They do no harm if a busy manager refuses.
    private func removeNamelessNodes(since former: [SwarmNode], _ leader: Member) async {
        for node in (try? await leader.control.nodes()) ?? [] where node.hostname.isEmpty {
            if !former.contains(where: { $0.id == node.id }) { try? await leader.control.removeNode(node.id, force: true) }
        }
    }

    // MARK: Current state

    /// Waits for an election if the managers have just started.
    private func inspectMembersWithManager() async throws -> [Member] {
        var polling = polling(within: min(timeout, electionTime))
        while true {
            let members = try await inspectMembers()
            let isMember = members.contains { $0.machine.role == .manager && $0.info.localNodeState == "active" }
            let isLed = members.contains { $0.info.localNodeState == "active" && $0.info.servesSwarm }
            guard isMember, !isLed, try await polling.next() else { return members }
            lab.events(.note("Waiting for the managers to elect a leader"))
        }
    }

    private func inspectMembers() async throws -> [Member] {
        let machines = try await lab.fleet.lifecycle.machines()
        // An emulated machine needs a second for its first answer.
        return try await mapConcurrently(lab.topology.members, afterFailure: .cancelOthers) { wanted in
            guard let address = machines.first(where: { $0.name == wanted.name })?.address else {
                throw LabError(
                    "machine \"\(wanted.name)\" has no address, so it cannot join a swarm; see docker-machine status \(wanted.name)"
                )
            }
            let control = try await lab.fleet.engines.swarm(of: wanted.name)
            return Member(machine: wanted, address: address, control: control, info: try await settledInfo(control, wanted.name))
        }
    }

    /// Waits until an engine that has just started knows its swarm state.
    private func settledInfo(_ control: any SwarmClient, _ name: String) async throws -> SwarmInfo {
        var polling = polling(within: min(timeout, .seconds(60)))
        while true {
            let info = try await info(control, name)
            let isWaiting =
                info.localNodeState == "pending"
                || (info.localNodeState == "active" && info.cluster == nil && info.controlAvailable && info.error.isEmpty)
            guard isWaiting, try await polling.next() else { return info }
            lab.events(.machine(name, "waiting for its swarm state"))
        }
    }

    /// Asks a machine for its swarm state. The engine starts programs for it, which takes a minute on an emulated machine of a
    /// busy host.
    private func info(_ control: any SwarmClient, _ name: String) async throws -> SwarmInfo {
        var attempts = 0
        while true {
            do {
                return try await control.info()
            } catch  where error is EngineUnreachable || (error as? APIError)?.status == 503 {
                attempts += 1
                guard attempts < Self.infoAttempts else {
                    throw LabError(
                        "\(name) does not report its swarm state: \(error). "
                            + "See its log: docker-machine ssh \(name) tail /var/log/docker.log")
                }
                lab.events(.machine(name, "asking again: \(error)"))
            }
        }
    }

    private static let infoAttempts = 3

    /// Returns an available manager. Without one, starts a new swarm on the first manager of the lab.
    private func findOrStartManager(_ members: inout [Member], _ changes: inout [String]) async throws -> Member {
        let available = members.filter { $0.info.localNodeState == "active" && $0.info.servesSwarm }
        // Prefer permanent managers: one that is a worker in the lab file would have to demote itself.
        if let leader = available.first(where: { $0.machine.role == .manager }) ?? available.first { return leader }
        guard let index = members.firstIndex(where: { $0.machine.role == .manager }) else {
            throw LabError("the lab has no manager")
        }
        let first = members[index]
        if first.info.localNodeState != "inactive" {
            // A swarm without a quorum cannot be repaired, so a new one replaces it.
            lab.events(.machine(first.machine.name, "leaving a swarm that has lost its quorum"))
            try await first.control.leave(force: true)
            changes.append("\(first.machine.name) left a swarm that had lost its quorum")
        }
        lab.events(.machine(first.machine.name, "starting the swarm"))
        do {
            try await first.control.initialize(
                advertise: "\(first.address):\(Self.port)", listen: "0.0.0.0:\(Self.port)", spec: spec)
        } catch let error as APIError where spec == nil && DockerFailure(error.message) == .settingsNotApplied {
            // On a busy host, Docker's five seconds for the settings pass. The swarm exists by then, and needs none.
        } catch let error as EngineUnreachable {
            throw LabError(
                "\(first.machine.name) cannot start the swarm: \(error). "
                    + "See its log: docker-machine ssh \(first.machine.name) tail /var/log/docker.log")
        }
        members[index].info = try await settledInfo(first.control, first.machine.name)
        changes.append("\(first.machine.name) started the swarm")
        lab.events(.machineDone(first.machine.name, "started the swarm"))
        return members[index]
    }

    /// The short timers of a lab that is not faithful. On an emulated processor, Docker's own nodes would miss them.
    private var spec: SwarmSpec? {
        let topology = lab.topology
        guard !topology.isFaithful,
            topology.orchestrator == .swarmd || !lab.capabilities.mayBeEmulated || lab.fleet.host.processor != nil
        else {
            return nil
        }
        var spec = SwarmSpec()
        spec.dispatcher = SwarmSpec.Dispatcher(heartbeatPeriod: 1_000_000_000)
        spec.raft = SwarmSpec.Raft(electionTick: 3)
        return spec
    }

    private func leaveOtherSwarms(
        _ members: inout [Member], _ swarm: String?, _ leader: Member, _ changes: inout [String]
    ) async throws {
        let known = Set(try await leader.control.nodes().map(\.id))
        for index in members.indices where members[index].machine.name != leader.machine.name {
            let member = members[index]
            let state = member.info.localNodeState
            guard state != "inactive" else { continue }
            let isForeign = member.info.cluster.map { $0.id != swarm } ?? !known.contains(member.info.nodeID)
            guard isForeign || state == "locked" || state == "error" else { continue }
            lab.events(.machine(member.machine.name, "leaving another swarm"))
            try await member.control.leave(force: true)
            members[index].info = SwarmInfo(localNodeState: "inactive")
            changes.append("\(member.machine.name) left another swarm")
        }
    }

    private func join(_ member: Member, token: String, _ managers: [String]) async throws {
        let (name, role) = (member.machine.name, member.machine.role.rawValue)
        for attempt in 1...Self.joinAttempts {
            lab.events(.machine(name, "joining as \(role)"))
            do {
                try await member.control.join(
                    token: token, managers: managers, advertise: "\(member.address):\(Self.port)",
                    listen: "0.0.0.0:\(Self.port)")
                return lab.events(.machineDone(name, "joined as \(role)"))
            } catch  where DockerFailure(error) == .joinContinues {
                // The engine responds after 20 seconds, even if the join has not finished.
                lab.events(.machine(name, "still joining as \(role)"))
            } catch let error as APIError where error.status == 503 && attempt < Self.joinAttempts {
                // Busy managers may admit the node later.
                lab.events(.machine(name, "joining again: \(error)"))
                continue
            }
            if try await waitForBackgroundJoin(member) { return lab.events(.machineDone(name, "joined as \(role)")) }
            lab.events(.machine(name, "leaving after a failed join"))
            try await member.control.leave(force: true)
        }
        throw LabError(
            "\(name) cannot join the swarm: \(Self.joinAttempts) attempts failed. "
                + "See the log of its engine: docker-machine ssh \(name) sudo journalctl -u docker")
    }

    private static let joinAttempts = 3

    /// Waits for a join that the engine continues in the background.
    ///
    /// - Returns: false if the join has failed. The engine does not retry it.
    private func waitForBackgroundJoin(_ member: Member) async throws -> Bool {
        var polling = Polling(within: timeout, every: pause)
        repeat {
            switch try await member.control.info().localNodeState {
            case "active": return true
            case "error", "inactive": return false
            default: break
            }
        } while try await polling.next()
        // `waitUntilComplete` reports the missing node.
        return true
    }

    // MARK: Node settings and readiness

    /// Updates nodes and removes stale ones until every machine is a ready node with the right role.
    ///
    /// - Parameter replaced: the IDs of the former nodes of machines that have joined again. The swarm may not have missed them yet.
    private func waitUntilComplete(_ leader: Member, replacing replaced: Set<String>) async throws -> [String] {
        var changes: [String] = []
        var announced = ""
        var polling = polling(within: timeout)
        while true {
            var nodes: [SwarmNode]
            do { nodes = try await leader.control.nodes() } catch let error as EngineUnreachable {
                // A busy manager may answer the next request.
                guard try await polling.next() else { throw error }
                continue
            }
            for index in nodes.indices where replaced.contains(nodes[index].id) { nodes[index].status.state = "down" }
            changes += try await updateNodes(nodes, leader)
            let problems = lab.topology.members.compactMap { problem(with: $0, nodes) }
            guard !problems.isEmpty else { return changes }
            let waiting = "Waiting: " + problems.joined(separator: "; ") + faultAdvice
            if waiting != announced { lab.events(.note(waiting)) }
            announced = waiting
            guard try await polling.next() else {
                throw LabError(
                    "the swarm is not complete after \(timeout.brief): \(problems.joined(separator: "; "))\(faultAdvice)\n"
                        + "Inspect it with docker-machine ssh \(leader.machine.name) docker node ls and lab logs \(lab.name)"
                )
            }
        }
    }

    /// A sentence about the faults that may keep nodes down; empty if there are none.
    private var faultAdvice: String {
        guard let faults = try? FaultList(lab).all(), !faults.isEmpty else { return "" }
        let names = faults.map(\.fault.description).joined(separator: "; ")
        return ". Faults are in force (\(names)); end them with \(lab.command("heal"))"
    }

    /// Returns the first difference between a machine and its node, or nil.
    private func problem(with machine: TopologyMachine, _ nodes: [SwarmNode]) -> String? {
        guard let node = current(machine.name, nodes) else { return "\(machine.name) is not a node yet" }
        if !node.isReady { return "\(machine.name) is \(node.status.state)" }
        let isManager = node.managerStatus != nil
        if machine.role == .manager, !isManager || node.managerStatus?.reachability == "unreachable" {
            return "\(machine.name) is not a reachable manager yet"
        }
        if machine.role == .worker, isManager { return "\(machine.name) is still a manager" }
        if machine.differences(from: node.spec) != nil { return "\(machine.name) does not have its node settings yet" }
        return nil
    }

    /// The node of a machine. A recreated machine may also have stale nodes, which are down.
    private func current(_ name: String, _ nodes: [SwarmNode]) -> SwarmNode? {
        let named = nodes.filter { $0.hostname == name }
        return named.first(where: \.isReady) ?? named.last
    }

    private func updateNodes(_ nodes: [SwarmNode], _ leader: Member) async throws -> [String] {
        var changes: [String] = []
        for machine in lab.topology.members {
            guard let node = current(machine.name, nodes) else { continue }
            if node.isReady, let description = machine.differences(from: node.spec) {
                lab.events(.machine(machine.name, "updating its node: \(description)"))
                try await leader.control.updateNode(node.id) { machine.apply(to: &$0) }
                changes.append("\(machine.name): \(description)")
                lab.events(.machineDone(machine.name, "updated its node: \(description)"))
            }
            // Remove the stale nodes of a recreated machine.
            for stale in nodes where stale.hostname == machine.name && stale.id != node.id && stale.status.state == "down" {
                if stale.role == .manager {
                    try await leader.control.updateNode(stale.id) { $0.role = "worker" }
                }
                do {
                    try await leader.control.removeNode(stale.id, force: true)
                    let text = "removed the stale node of an earlier \(machine.name)"
                    changes.append(text)
                    lab.events(.note(text))
                } catch  where stale.role == .manager {
                    // The demotion has not finished. Try again with the next update.
                    continue
                }
            }
        }
        return changes
    }
}

extension TopologyMachine {
    /// Sets role, availability and labels of the machine's node. Keeps labels that were added by hand.
    func apply(to spec: inout SwarmNode.Spec) {
        spec.role = role.rawValue
        spec.availability = availability.rawValue
        if !labels.isEmpty { spec.labels = (spec.labels ?? [:]).merging(labels) { $1 } }
    }

    /// Describes the changes that ``apply(to:)`` would make; nil if there are none.
    func differences(from spec: SwarmNode.Spec) -> String? {
        var new = spec
        apply(to: &new)
        guard new != spec else { return nil }
        return [
            new.role != spec.role ? "role \(new.role)" : nil,
            new.availability != spec.availability ? "availability \(new.availability)" : nil,
            new.labels != spec.labels
                ? "labels " + labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: ",") : nil,
        ].compactMap { $0 }.joined(separator: ", ")
    }
}

extension SwarmInfo {
    /// True on a manager that has read the swarm. `controlAvailable` is also true without a quorum.
    var servesSwarm: Bool { controlAvailable && cluster != nil }
}
