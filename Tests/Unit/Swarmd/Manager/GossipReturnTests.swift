import Testing

@testable import SwarmManager

struct GossipReturnTests {
    @Test func `each worker finds a restarted manager at its next full minute`() {
        let restart = ContinuousClock.now
        var gossip = GossipReturn()
        for (node, age) in ["manager": 0, "soon": 110, "late": 70] { gossip.record(node, age: .seconds(age), now: restart) }
        gossip.record("new", age: .zero, now: restart + .seconds(1))
        let late = [5, 15, 55].map { gossip.lateWorkers(of: "manager", now: restart + .seconds($0)) }
        #expect(late == [["soon", "late"], ["late"], []])
    }

    @Test func `an election alone makes no worker late`() {
        let now = ContinuousClock.now
        var gossip = GossipReturn()
        for (node, age) in ["manager": 100, "worker": 130] { gossip.record(node, age: .seconds(age), now: now) }
        #expect(gossip.lateWorkers(of: "manager", now: now).isEmpty)
    }
}
