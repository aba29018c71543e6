import Testing

@testable import SwarmAgent

struct EngineFilterTests {
    @Test(arguments: [
        ("DROP", "DOCKER-FORWARD", "DOCKER", true), ("ACCEPT", "SWARMD", "DOCKER", true), ("DROP", "SWARMD", "DOCKER", false),
        ("DROP", "DOCKER-USER", "DOCKER", false), ("DROP", "DOCKER-FORWARD", "REDIRECT", false),
    ])
    func `a flush counts if it would close Docker's ports`(policy: String, forward: String, prerouting: String, isOpen: Bool) {
        let filter = EngineFilter(["-P FORWARD \(policy)", "-A FORWARD -j \(forward)"])
        #expect(filter.hasEngineRules(translation: ["-A PREROUTING -m addrtype --dst-type LOCAL -j \(prerouting)"]) == isOpen)
    }

    private static let own = [
        "-A INPUT -j SWARMD-INPUT", "-A SWARMD -o swb-+ -j ACCEPT",
        "-A SWARMD -i swb-+ -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
        "-A SWARMD-INPUT -i swb-+ -p udp -m udp --dport 253 -j ACCEPT",
        "-A SWARMD-INPUT -i swb-+ -p tcp -m tcp --dport 253 -j ACCEPT", "-A OUTPUT -j SWARMD-OUTPUT",
        "-A SWARMD-OUTPUT -o swg-overlay -j ACCEPT", "-A SWARMD-OUTPUT -o swb-+ -m conntrack --ctstate UNTRACKED -j ACCEPT",
    ]

    private static func repair(forward targets: [String], _ others: [String] = []) -> [String] {
        EngineFilter(own + targets.map { "-A FORWARD -j \($0)" } + others).repair
    }

    @Test func `the rules come after the user's and before the engine's`() {
        #expect(Self.repair(forward: ["DOCKER-USER", "LOG", "DOCKER-FORWARD"]) == ["-I FORWARD 3 -j SWARMD"])
        #expect(Self.repair(forward: ["DOCKER-USER", "SWARMD", "LOG", "DOCKER-FORWARD"]) == [])
        for wrong in [["SWARMD", "DOCKER-USER", "DOCKER"], ["DOCKER-USER", "DOCKER", "SWARMD"]] {
            #expect(Self.repair(forward: wrong) == ["-D FORWARD -j SWARMD", "-I FORWARD 2 -j SWARMD"])
        }
        #expect(Self.repair(forward: ["LOG", "DOCKER"]) == ["-I FORWARD 3 -j SWARMD"])
    }

    @Test func `only the rules of former releases leave the user's chain`() {
        let chain = ["-A DOCKER-USER -o swb-+ -j ACCEPT", "-A DOCKER-USER -i eth0 -j DROP"]
        #expect(Self.repair(forward: ["DOCKER-USER", "SWARMD"], chain) == ["-D DOCKER-USER -o swb-+ -j ACCEPT"])
    }
}
