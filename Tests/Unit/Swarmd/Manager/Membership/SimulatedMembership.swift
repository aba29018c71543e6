import DockerAPI
import SeededRandom
import SwarmModel
import SwarmSupport
import Testing

@testable import SwarmManager

/// Simulates a swarm in which nodes join, change roles, crash, lose their network and return, in steps of a quarter of a second.
/// The decisions come from the real `NodeMonitor`, `RolePlan` and demotion check.
struct SimulatedMembership {
    /// The actual condition of a host.
    private struct Host {
        var isOn = true
        var isCutOff = false
        var session: UInt64?
        /// Its member of the store, from its request to join on.
        var member: UInt64?
        /// The last time the leader could reach it.
        var present: ContinuousClock.Instant
        /// The last time it sent a message to the leader.
        var spoke: ContinuousClock.Instant
    }

    private static let step: Duration = .milliseconds(250)
    private let seed: UInt64
    private var random: SeededRandom
    private var now: ContinuousClock.Instant
    private var steps = 0
    private var hosts: [String: Host] = [:]
    private var store = SimulatedStore()
    /// Nodes as acknowledged by the store.
    private var nodes: [String: Node] = [:]
    private var monitor: NodeMonitor
    private var session: UInt64 = 0
    /// Roles that users requested and the store acknowledged.
    private var desiredRoles: [String: NodeRole] = [:]
    /// Violated invariants.
    private(set) var violations: [String] = []
    private(set) var roleChanges = 0
    private var left: Set<String> = []

    init(seed: UInt64) {
        self.seed = seed
        random = SeededRandom(seed: seed)
        now = ContinuousClock.now
        monitor = NodeMonitor(known: [], timeouts: .standard, now: now)
        hosts["n0"] = Host(member: 1, present: now, spoke: now)
        nodes["n0"] = RolePlanTests.node("n0", is: .manager, desired: .manager, member: 1)
        desiredRoles["n0"] = .manager
    }

    private mutating func report(_ text: String) { violations.append("seed \(seed), step \(steps): \(text)") }

    private mutating func chance(_ oneIn: Int) -> Bool { Int.random(in: 0..<oneIn, using: &random) == 0 }

    // MARK: Connectivity

    private func reaches(_ one: String, _ other: String) -> Bool {
        guard let first = hosts[one], let second = hosts[other], first.isOn, second.isOn else { return false }
        return one == other || (!first.isCutOff && !second.isCutOff)
    }

    private func host(of member: UInt64) -> String? { hosts.keys.sorted().first { hosts[$0]?.member == member } }

    private func reached(by member: UInt64) -> Set<UInt64> {
        guard let name = host(of: member) else { return [] }
        return Set(hosts.keys.filter { reaches(name, $0) }.compactMap { hosts[$0]?.member })
    }

    private var leader: String? { store.leader.flatMap { host(of: $0) } }
    private var reachedByLeader: Set<UInt64> { store.leader.map { reached(by: $0) } ?? [] }

    // MARK: Steps

    /// - Parameter faults: true if hosts fail and users change roles.
    mutating func advance(faults: Bool) {
        steps += 1
        now += Self.step
        if faults { injectFault() }
        let voters = store.voters
        let candidates = voters.sorted().shuffled(using: &random)
        let seen = Dictionary(uniqueKeysWithValues: voters.map { ($0, reached(by: $0)) })
        if store.elect(reached: { seen[$0] ?? [] }, prefers: candidates) { startTerm() }
        for name in hosts.keys.sorted() { advanceHost(name) }
        if leader != nil { lead() }
        check()
    }

    mutating func heal() {
        for name in hosts.keys {
            hosts[name]?.isOn = true
            hosts[name]?.isCutOff = false
        }
    }

    private mutating func startTerm() {
        monitor = NodeMonitor(known: nodes.keys, timeouts: .standard, now: now)
        for name in hosts.keys { hosts[name]?.session = nil }
        let log = store.leader.flatMap { store.logs[$0] } ?? 0
        if log < store.acknowledged { report("the new leader lacks acknowledged entries: \(log) of \(store.acknowledged)") }
    }

    private mutating func injectFault() {
        let names = hosts.keys.sorted()
        guard let name = names.randomElement(using: &random) else { return }
        switch Int.random(in: 0..<60, using: &random) {
        case 0 where names.count < 8:
            let new = "n\(nodes.count)"
            let role: NodeRole = Bool.random(using: &random) ? .manager : .worker
            guard leader != nil, store.write(reached: reachedByLeader) else { return }
            hosts[new] = Host(present: now, spoke: now)
            nodes[new] = RolePlanTests.node(new, is: role, desired: role)
            desiredRoles[new] = role
        case 1...4: requestRole(.manager, of: name)
        case 5...8: requestRole(.worker, of: name)
        case 9:
            hosts[name]?.isOn = false
            // A host closes the connections of a crashed process; a host without power sends nothing.
            if Bool.random(using: &random) { close(name) }
            hosts[name]?.session = nil
        case 10: hosts[name]?.isCutOff = true
        case 11...16: hosts[name]?.isOn = true
        case 17...22: hosts[name]?.isCutOff = false
        case 24 where hosts.count > 3: leave(name)
        case 23:
            // The leader's process restarts, which causes an election and ends all sessions.
            if let leader = store.leader, let other = store.voters.subtracting([leader]).sorted().first {
                store.transfer(to: other, reached: reachedByLeader)
                if store.leader == other { startTerm() }
            }
        default: break
        }
    }

    /// Leaves by force, like a manager: first it gives up its role, then its member is removed. It may crash in between.
    /// A learner cannot: a node runs its manager only once it has a vote.
    private mutating func leave(_ name: String) {
        guard let node = nodes[name], let part = node.manager, hosts[name]?.isOn == true, leader != nil, leader != name,
            reachedByLeader.contains(part.member), store.voters.contains(part.member),
            Quorum(Array(nodes.values)).survivesRemoval(of: node, voters: store.voters)
        else { return }
        change(name) { node in
            node.manager = nil
            node.role = .worker
            node.spec.role = NodeRole.worker.rawValue
            node.state = .down
        }
        guard nodes[name]?.manager == nil else { return }
        // If the others need its vote for the removal, it must not crash.
        let owned = store.voters.intersection(nodes.values.compactMap(\.manager?.member))
        if owned.count <= store.voters.count / 2 || Bool.random(using: &random) {
            _ = store.remove(part.member, reached: reachedByLeader)
        }
        close(name)
        hosts[name] = nil
        (desiredRoles[name], left) = (.worker, left.union([name]))
    }

    /// Requests a role change, as a user would.
    private mutating func requestRole(_ role: NodeRole, of name: String) {
        guard let node = nodes[name], node.desiredRole != role, leader != nil else { return }
        if role == .worker, (try? Control.checkDemotion(of: node, among: Array(nodes.values))) == nil { return }
        guard store.write(reached: reachedByLeader) else { return }
        nodes[name]?.spec.role = role.rawValue
        desiredRoles[name] = role
        roleChanges += 1
    }

    private mutating func close(_ name: String) {
        guard let session = hosts[name]?.session else { return }
        monitor.close(name, session: session, now: now)
        hosts[name]?.session = nil
    }

    /// Advances a host: it finds the leader, sends heartbeats and assumes its role.
    private mutating func advanceHost(_ name: String) {
        guard let leader, reaches(name, leader), let node = nodes[name] else { return }
        hosts[name]?.present = now
        if hosts[name]?.session == nil {
            guard chance(3) else { return }
            session += 1
            hosts[name]?.session = session
            hosts[name]?.spoke = now
            monitor.open(name, session: session, now: now)
            change(name) { node in
                node.state = .ready
                node.manager?.reachability = .reachable
            }
        } else if let session = hosts[name]?.session, steps % 4 == 0 {
            hosts[name]?.spoke = now
            if monitor.recordMessage(from: name, session: session, now: now) { change(name) { $0.state = .ready } }
            // A node reports its state with its next message.
            change(name) { $0.manager?.reachability = .reachable }
        }
        switch node.role {
        case .manager:
            if let member = hosts[name]?.member {
                guard store.logs[member] != nil else {
                    // Its store learned of the removal.
                    hosts[name]?.member = nil
                    return
                }
                if node.manager == nil {
                    // The response to its request was lost.
                    change(name) { $0.manager = Node.ManagerPart(address: name, member: member, reachability: .unknown) }
                }
                if store.learner == member, chance(4), store.promote(member, reached: reachedByLeader) {
                    change(name) { $0.manager?.reachability = .reachable }
                }
            } else if let member = store.add(reached: reachedByLeader) {
                hosts[name]?.member = member
                change(name) { $0.manager = Node.ManagerPart(address: name, member: member, reachability: .unknown) }
            }
        case .worker:
            if let member = hosts[name]?.member {
                if store.voters.contains(member) { report("\(name) is a worker with a vote") }
                hosts[name]?.member = nil
            }
        }
    }

    private mutating func change(_ name: String, _ body: (inout Node) -> Void) {
        guard var node = nodes[name] else { return }
        body(&node)
        guard node != nodes[name], store.write(reached: reachedByLeader) else { return }
        nodes[name] = node
    }

    /// Performs the leader's work.
    private mutating func lead() {
        for name in monitor.check(now: now) {
            if let host = hosts[name], host.isOn, now - host.spoke < Timeouts.standard.reconnection {
                report("\(name) is down right after a message")
            }
            change(name) { node in
                node.state = .down
                node.manager?.reachability = .unreachable
            }
        }
        guard let leader else { return }
        let all = nodes.values.sorted { $0.id < $1.id }
        let plan = RolePlan.actions(
            nodes: all, leader: leader, voters: store.voters, active: monitor.activeNodes(since: now - RolePlan.freshness))
        if plan.count(where: { if case .removeMember = $0 { true } else { false } }) > 1 {
            report("several members are removed at once")
        }
        for action in plan { perform(action) }
        guard steps % 60 == 0, let leader = self.leader else { return }
        let active = monitor.activeNodes(since: now - RolePlan.freshness)
        if let orphan = RolePlan.orphan(nodes: Array(nodes.values), leader: leader, voters: store.voters, active: active) {
            remove(orphan, of: "a node that has left")
        }
    }

    /// Removes a member from the store, and checks that the quorum survives.
    private mutating func remove(_ member: UInt64, of name: String) {
        let left = store.voters.subtracting([member])
        let there = left.filter { other in
            guard let host = host(of: other).flatMap({ hosts[$0] }) else { return false }
            return now - host.present <= RolePlan.freshness + Self.step
        }
        if store.voters.contains(member), there.count <= left.count / 2 {
            report("\(name) is removed, which leaves \(there.count) of \(left.count) voters")
        }
        _ = store.remove(member, reached: reachedByLeader)
    }

    private mutating func perform(_ action: RoleAction) {
        switch action {
        case .promote(let name): change(name) { $0.role = .manager }
        case .removeMember(let name, let member):
            remove(member, of: name)
            if store.logs[member] == nil { change(name) { $0.manager = nil } }
        case .demote(let name):
            if let member = hosts[name]?.member, store.voters.contains(member) {
                report("\(name) is demoted before its vote is removed")
            }
            change(name) { $0.role = .worker }
        case .transferLeadership(let member):
            store.transfer(to: member, reached: reachedByLeader)
            if store.leader == member { startTerm() }
        }
    }

    // MARK: Invariants

    private mutating func check() {
        if store.voters.isEmpty { report("there are no voters") }
        for (name, role) in desiredRoles where nodes[name]?.desiredRole != role { report("the desired role of \(name) is lost") }
    }

    /// Checks that everything has recovered some time after the last fault.
    mutating func checkAtRest() {
        if leader == nil { report("there is no leader") }
        // A demoted leader stays a manager if the other managers have left by force.
        let hasNoSuccessor = !desiredRoles.values.contains(.manager)
        for node in nodes.values.sorted(by: { $0.id < $1.id }) where !left.contains(node.id) {
            let role = node.id == leader && hasNoSuccessor ? .manager : node.desiredRole
            if node.role != role { report("\(node.id) is \(node.role) and should be \(role)") }
            if node.state != .ready { report("\(node.id) is \(node.state)") }
            if (node.role == .manager) != (node.manager != nil) {
                report("\(node.id) is \(node.role): \(String(describing: node.manager))")
            }
            if let part = node.manager, part.reachability != .reachable { report("\(node.id) is \(part.reachability)") }
        }
        let parts = Set(nodes.values.compactMap(\.manager?.member))
        if parts != store.voters { report("managers \(parts.sorted()) and voters \(store.voters.sorted())") }
    }
}
