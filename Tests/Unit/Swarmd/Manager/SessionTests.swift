import DockerAPI
import Foundation
import GRPCCore
import IPAddresses
import SwarmModel
import SwarmRPC
import SwarmStore
import Synchronization
import Testing

@testable import SwarmManager
@testable import SwarmNodeRuntime

@Suite struct SessionTests {
    @Test func `only removed nodes are told that they were removed`() {
        var state = ClusterState()
        state.nodes["a"] = Versioned(RolePlanTests.node("a", is: .worker, desired: .worker), version: 1)
        state.removed = ["b"]
        #expect((DispatcherService.ending(of: "b", as: state) as? RPCError)?.code == .notFound)
        #expect((DispatcherService.ending(of: "b", as: state) as? RPCError)?.reportsRemoval == true)
        #expect(DispatcherService.ending(of: "a", as: state) is NotLeader)
        // The copy does not include a new node yet.
        #expect(DispatcherService.ending(of: "c", as: state) is NotLeader)
        // The record of a node that is still in the swarm may be damaged.
        state.apply(.put(StoreEntry(key: StoreKey.node("a"), value: .init(), createRevision: 1, modRevision: 2)))
        #expect(state.nodes.isEmpty && DispatcherService.ending(of: "a", as: state) is NotLeader)
        // The leader's process is shutting down.
        #expect(DispatcherService.ending(of: "a", as: nil) is NotLeader)
    }

    @Test func `a session ends when the node's certificate expires`() {
        func time(_ seconds: Int64) -> Timestamp { Timestamp(nanoseconds: (1_795_252_502 + seconds) * 1_000_000_000) }
        let start = ContinuousClock.now
        let sessions = Sessions(known: [], timeouts: .standard) { start }
        let ended = Mutex<[String]>([])
        for (node, life) in [("a", 60), ("b", 3600)] as [(String, Int64)] {
            let session = sessions.open(node, until: time(life), send: { _ in }) {
                ended.withLock { $0.append(node) }
            }
            sessions.recordMessage(from: node, session: session)
        }
        sessions.check(at: time(59))
        // Setting the clock back ends no session.
        sessions.check(at: time(-86_400))
        #expect(ended.withLock { $0 } == [])
        sessions.check(at: time(61))
        #expect(ended.withLock { $0 } == ["a"])
        // The node reconnects with its new certificate; the other session continues.
        _ = sessions.open("a", until: time(7200), send: { _ in }) { ended.withLock { $0.append("a again") } }
        #expect(sessions.connected == ["a", "b"])
    }

    @Test func `clock changes do not make a node look down`() {
        let start = ContinuousClock.now
        let instant = Mutex(start)
        let sessions = Sessions(known: [], timeouts: .standard) { instant.withLock { $0 } }
        let session = sessions.open("a", until: Timestamp(nanoseconds: 90 * 86_400 * 1_000_000_000), send: { _ in }) {
            Issue.record("the session was ended")
        }
        // One day forward and two days back, within a second each.
        for (step, seconds) in [0, 86_400, -86_400].enumerated() as EnumeratedSequence<[Int64]> {
            instant.withLock { $0 = start + .milliseconds(1000 * step + 250) }
            sessions.recordMessage(from: "a", session: session)
            sessions.check(at: Timestamp(nanoseconds: (10 * 86_400 + seconds) * 1_000_000_000))
        }
        #expect(sessions.isConnected("a"))
    }

    @Test func `only a node's newest report waits for the leader`() async {
        let sessions = Sessions(known: [], timeouts: .standard) { ContinuousClock.now }
        for number in 1...3 {
            for node in ["a", "b"] {
                let report = NodeReport(description: SwarmNode.Description(hostname: "\(node)\(number)"), isServing: false)
                sessions.recordReport(report, from: node, address: nil)
            }
        }
        sessions.finish()
        var hosts: [String?] = []
        for await updates in sessions.updates { hosts += updates.map { $0.report?.contents.description.hostname } }
        #expect(hosts == ["a3", "b3"])
    }

    @Test func `a node that is back has not failed`() async {
        let start = ContinuousClock.now
        let instant = Mutex(start)
        let sessions = Sessions(known: ["a"], timeouts: .standard) { instant.withLock { $0 } }
        let report = NodeReport(description: SwarmNode.Description(), isServing: false)
        sessions.recordReport(report, from: "a", address: nil)
        for step in 1...40 {
            instant.withLock { $0 = start + NodeMonitor.checkInterval * step }
            sessions.check(at: Timestamp(nanoseconds: 0))
        }
        _ = sessions.open("a", send: { _ in }) {}
        sessions.finish()
        var states: [NodeUpdate.State] = []
        for await updates in sessions.updates { states += updates.map(\.state) }
        #expect(states == [.ready])
    }

    @Test func `the leader waits for nodes that have announced an upgrade, or are of another release`() async {
        let start = ContinuousClock.now
        let instant = Mutex(start)
        let sessions = Sessions(known: [], timeouts: .standard) { instant.withLock { $0 } }
        // An announcement holds for one session.
        _ = sessions.open("upgraded before", send: { _ in }) {}
        sessions.expect(.upgrade, of: "upgraded before")
        for node in ["announced", "old", "stopped", "upgraded before"] {
            let session = sessions.open(node, send: { _ in }) {}
            sessions.recordReport(NodeReport(description: SwarmNode.Description(), isServing: false), from: node, address: nil)
            if node == "old" { sessions.recordOtherRelease(of: node) }
            if node == "announced" { sessions.expect(.upgrade, of: node) }
            sessions.close(node, session: session)
        }
        for step in 1...Int(.seconds(10) / NodeMonitor.checkInterval) {
            instant.withLock { $0 = start + NodeMonitor.checkInterval * step }
            sessions.check(at: Timestamp(nanoseconds: 0))
        }
        sessions.finish()
        var silent: Set<String> = []
        for await updates in sessions.updates { silent.formUnion(updates.filter { $0.state == .silent }.map(\.node)) }
        #expect(silent == ["stopped", "upgraded before"])
    }

    @Test func `a last report does not make a stopping node ready again`() async {
        let start = ContinuousClock.now
        let sessions = Sessions(known: [], timeouts: .standard) { start }
        _ = sessions.open("a", send: { _ in }) {}
        sessions.expect(.stop, of: "a")
        sessions.check(at: Timestamp(nanoseconds: 0))
        sessions.recordReport(NodeReport(description: SwarmNode.Description(), isServing: false), from: "a", address: nil)
        sessions.finish()
        var states: [NodeUpdate.State] = []
        for await updates in sessions.updates { states += updates.map(\.state) }
        #expect(states == [.silent])
    }

    @Test func `a node without its engine stays down when its messages return`() async {
        let start = ContinuousClock.now
        let instant = Mutex(start)
        let sessions = Sessions(known: [], timeouts: .standard) { instant.withLock { $0 } }
        let session = sessions.open("a", send: { _ in }) {}
        let report = NodeReport(description: SwarmNode.Description(), isServing: false, failure: "no engine")
        sessions.recordReport(report, from: "a", address: nil)
        for step in 1...80 {
            instant.withLock { $0 = start + NodeMonitor.checkInterval * step }
            sessions.check(at: Timestamp(nanoseconds: 0))
        }
        #expect(!sessions.isConnected("a"))
        sessions.recordMessage(from: "a", session: session)
        sessions.finish()
        var node = RolePlanTests.node("a", is: .worker, desired: .worker)
        for await updates in sessions.updates { for update in updates { update.apply(to: &node) } }
        #expect(node.state == .down && node.message == "no engine")
    }

    @Test func `a node hears only of changes that concern it`() throws {
        let sessions = Sessions(known: [], timeouts: .standard) { ContinuousClock.now }
        let log = Mutex<[String]>([])
        var state = ClusterState()
        state.cluster = try SwarmPlan(
            JSONDecoder().decode(SwarmInitRequest.self, from: Data("{}".utf8)), now: ControlFixture.time
        )
        .cluster
        for id in ["a", "b"] { state.nodes[id] = Versioned(RolePlanTests.node(id, is: .worker, desired: .worker), version: 1) }
        func heard(_ change: () throws -> Void) throws -> [String] {
            log.withLock { $0 = [] }
            try change()
            sessions.update(to: try #require(DesiredNodeStates(state)))
            return log.withLock { $0.sorted() }
        }
        func open(_ node: String) {
            _ = sessions.open(node) { _ in
                log.withLock { $0.append(node) }
            } end: {
                log.withLock { $0.append("end of \(node)") }
            }
        }
        #expect(try heard { for node in ["a", "b", "new"] { open(node) } } == ["a", "b"])
        #expect(try heard { state.nodes["a"]?.value.state = .down } == [])
        #expect(try heard { state.nodes["a"]?.value.isIsolated = true } == ["a", "b"])
        #expect(try heard { state.nodes["a"]?.value.isIsolated = nil } == ["a", "b"])
        #expect(try heard { state.nodes["a"]?.value.role = .manager } == ["a"])
        #expect(try heard { state.nodes["new"] = state.nodes["b"] } == ["new"])
        #expect(
            try heard {
                state.nodes["a"]?.value.manager = Node.ManagerPart(address: "10.0.0.1:2377", member: 1, reachability: .reachable)
            } == ["a", "b", "new"])
        #expect(try heard { state.nodes["b"] = nil } == ["end of b"])
        // The newest state is known when a session begins.
        log.withLock { $0 = [] }
        open("new")
        #expect(log.withLock { $0 } == ["new", "end of new"])
    }

    @Test func `a worker with several interfaces keeps its data path`() {
        var node = RolePlanTests.node("a", is: .worker, desired: .worker)
        node.dataPathAddress = "10.0.0.2"
        let report = NodeReport(description: SwarmNode.Description(), isServing: false, dataPath: IPAddress("10.0.0.2"))
        for sender in ["10.0.0.2", "10.0.0.1"] { node.apply(report, sender: IPAddress(sender)) }
        #expect(node.address == "10.0.0.1" && node.underlay == "10.0.0.2")
    }
}
