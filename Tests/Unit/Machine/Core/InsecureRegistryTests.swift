import Foundation
import IPAddresses
import Testing

@testable import MachineCore
@testable import MachineModel

/// Applies the rules of Moby's `daemon/pkg/registry/config.go` to the `daemon.json` of a machine. No test host can run Docker 29.
@Suite struct InsecureRegistryTests {
    enum Engine: CaseIterable {
        case before29_8_2, before29_10, current

        func usesPlainHTTP(with addresses: [String], configured: [String]) -> Bool {
            let keepsLoopback = self != .current || configured.isEmpty
            let blocks = (configured + (keepsLoopback ? ["127.0.0.0/8"] : [])).compactMap { IPv4Block($0) }
            let matches = addresses.compactMap { IPv4Address($0) }.map { address in blocks.contains { $0.contains(address) } }
            return self == .before29_8_2 ? matches.contains(true) : !matches.contains(false)
        }
    }

    private func insecureRegistries(own: [String] = []) throws -> [String] {
        var options = EngineOptions()
        options.insecureRegistries = own
        let engine = EngineConfiguration(
            provider: "libvirt", options: options, mirror: "http://192.168.99.1:27315", isMirrorInsecure: true)
        return try JSONDecoder().decode([String: [String]].self, from: Data(engine.daemonJSON().utf8))["insecure-registries"]
            ?? []
    }

    @Test(arguments: Engine.allCases, [[], ["registry.example:5000"]])
    func `every engine pulls from other registries in a closed network`(engine: Engine, own: [String]) throws {
        #expect(engine.usesPlainHTTP(with: RegistryAddresses.all, configured: try insecureRegistries(own: own)))
    }

    @Test(arguments: Engine.allCases) func `our entries do not replace Docker's default`(engine: Engine) throws {
        #expect(engine.usesPlainHTTP(with: ["127.0.0.1"], configured: try insecureRegistries()))
        #expect(!engine.usesPlainHTTP(with: ["203.0.113.1"], configured: try insecureRegistries()))
    }
}
