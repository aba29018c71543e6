import SeededRandom
import Testing

@Suite struct MembershipSimulationTests {
    @Test func `random histories keep the quorum and settle all roles`() {
        var roleChanges = 0
        let seeds = Seeds(50, of: "membership")
        seeds.run { seed in
            var swarm = SimulatedMembership(seed: seed)
            // Two minutes with faults, then one without.
            for _ in 0..<480 { swarm.advance(faults: true) }
            swarm.heal()
            for _ in 0..<240 { swarm.advance(faults: false) }
            swarm.checkAtRest()
            #expect(swarm.violations.isEmpty, "\(Seeds.hint(for: seed)): \(swarm.violations.prefix(3).joined(separator: "; "))")
            roleChanges += swarm.roleChanges
        }
        // Guards against simulations in which nothing happens.
        #expect(seeds.count < 50 || roleChanges > 4 * seeds.count)
    }
}
