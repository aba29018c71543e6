import IPAddresses
import SwarmModel
import TestRequirements
import Testing

@testable import SwarmAgent
@testable import SwarmAgentTests

@Suite(.needsRoot)
struct ESPProbeTests {
    @Test(arguments: [("udp", true), ("esp", false)])
    func `a probe is answered unless a firewall drops ESP`(dropped: String, isAnswered: Bool) async throws {
        let fixture = try await MeshFixture(hosts: 2)
        try fixture.add(network: "secret", third: 1)
        fixture.networks.networks["secret"]?.isEncrypted = true
        try await fixture[2].balancing.apply(fixture.view(of: 2))
        try await fixture[2].namespace.run(
            "nft 'table inet own { chain c { type filter hook input priority filter; meta l4proto \(dropped) drop; }; }'")
        #expect(ESPProbe.targets(in: fixture.networks, of: "n2").isEmpty)
        let target = try #require(ESPProbe.targets(in: fixture.networks, of: "n1")["n2"])
        let socket = try #require(try fixture[1].namespace.run { ESPProbe.send(to: target) })
        try await Task.sleep(for: .seconds(1))
        #expect(ESPProbe.hasAnswer(socket) == isAnswered)
    }
}
