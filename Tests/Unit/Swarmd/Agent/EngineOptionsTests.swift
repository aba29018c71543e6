import Foundation
import Testing

@testable import SwarmAgent

struct EngineOptionsTests {
    @Test(
        arguments: [
            ([], #"{"firewall-backend": "nftables"}"#, "--firewall-backend=nftables"),
            (["--firewall-backend", "nftables"], "{}", "--firewall-backend=nftables"),
            ([], #"{"firewall-backend": "nftables", "iptables": false}"#, nil),
            ([], #"{"firewall-backend": "iptables"}"#, nil),
            (["--live-restore"], "", "--live-restore daemon configuration"),
        ] as [([String], String, String?)])
    func `some options permit no swarm`(arguments: [String], file: String, option: String?) {
        let reason = EngineOptions(arguments: arguments) { _ in Data(file.utf8) }.incompatibility
        #expect(reason == option.map { "\($0) is incompatible with swarm mode" })
    }
}
