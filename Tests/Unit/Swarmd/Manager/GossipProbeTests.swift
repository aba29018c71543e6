import IPAddresses
import Synchronization
import Testing

@testable import SwarmNodeRuntime

@Suite struct GossipProbeTests {
    /// The way to a manager, which changes from one probe to the next.
    private final class Path: Sendable {
        /// The ports that are open at each probe. The last entry stays.
        let open = Mutex<[Set<String>]>([])

        var probe: GossipProbe {
            GossipProbe(answersTCP: { self.passes("\($0[0].port)/tcp") }, answersUDP: { self.passes("\($0[0].port)/udp") })
        }

        private func passes(_ port: String) -> Bool { open.withLock { $0.count > 1 ? $0.removeFirst() : $0[0] }.contains(port) }
    }

    private static let all: Set = ["2377/tcp", "7946/tcp", "7946/udp"]

    /// Returns the result of each round.
    private func results(_ rounds: [Set<String>]...) async -> [Bool?] {
        let path = Path()
        var (probe, results) = (path.probe, [Bool?]())
        for round in rounds {
            path.open.withLock { $0 = round }
            results.append(await probe.isBlocked(at: [HostPort(host: "192.0.2.1", port: 2377)]))
        }
        return results
    }

    @Test func `a worker needs TCP to join the gossip, and either protocol to stay`() async {
        let (tcp, udp): (Set, Set) = (["2377/tcp", "7946/tcp"], ["2377/tcp", "7946/udp"])
        #expect(await results([udp], [tcp], [udp], [tcp], [["2377/tcp"]], [udp]) == [true, false, false, false, true, true])
    }

    @Test(arguments: 1...4) func `a partition that begins or ends during a round is no firewall`(probes: Int) async {
        for (before, after) in [(Self.all, Set<String>()), (Set<String>(), Self.all)] {
            let round = Array(repeating: before, count: probes) + [after]
            #expect(await !results(round).contains(true))
            #expect(await !results([Self.all], round).contains(true))
        }
    }
}
