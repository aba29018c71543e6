import Foundation
import Testing

@testable import SwarmAgent

struct EngineOptionsTests {
    @Test(
        arguments: [
            ([], #"{"firewall-backend": "nftables"}"#, false, "--firewall-backend=nftables"),
            (["--firewall-backend", "nftables"], "{}", false, "--firewall-backend=nftables"),
            ([], #"{"firewall-backend": "nftables", "iptables": false}"#, true, nil),
            ([], #"{"firewall-backend": "iptables"}"#, true, nil),
            (["--live-restore"], "", true, "--live-restore daemon configuration"), (["--live-restore"], "", false, nil),
        ] as [([String], String, Bool, String?)])
    func `some options permit no swarm`(arguments: [String], file: String, isFaithful: Bool, option: String?) {
        let reason = EngineOptions(arguments: arguments) { _ in Data(file.utf8) }.incompatibility(inFaithfulSwarm: isFaithful)
        #expect(reason == option.map { "\($0) is incompatible with swarm mode" })
    }
}
