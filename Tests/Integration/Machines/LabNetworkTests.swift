import Foundation
import Libvirt
import Processes
import TestRequirements
import Testing

@testable import MachineCore
@testable import MachineModel

/// Networks that several stores share, on a real libvirt in the test environment (scripts/environments/testbed).
@Suite(.needsLibvirt, .serialized)
struct LabNetworkTests {
    @Test func `machines of one name on a shared network have their own addresses`() async throws {
        try await LibvirtHost(uri: nil).perform { connection in
            let shared = try connection.defineNetwork(
                xml: """
                    <network><name>shared</name><ip address='192.168.77.1' netmask='255.255.255.0'><dhcp>
                      <range start='192.168.77.100' end='192.168.77.200'/>
                      <host mac='52:54:00:12:34:56' name='n1' ip='192.168.77.10'/>
                    </dhcp></ip></network>
                    """)
            defer {
                try? shared.destroy()
                try? shared.undefine()
            }
            let network = try LabNetwork.ensure(connection, name: "shared", cidr: nil)
            let alice = try network.reserve(names: ["n1", "n1-alice"], isOwn: false, address: nil)
            let bob = try network.reserve(names: ["n1", "n1-bob"], isOwn: false, address: nil)
            #expect([alice.name, bob.name] == ["n1-alice", "n1-bob"])
            #expect(Set([alice.address, bob.address]).count == 2)
            try network.release { $0.address == bob.address && $0.mac == bob.mac }
            #expect(try network.reservations().map(\.name) == ["n1", "n1-alice"])
        }
    }

    @Test func `an error names the VPN that uses the machines' subnet, and the way out`() async throws {
        func ip(_ words: String) async throws { try await Command("ip", words.split(separator: " ").map(String.init)).output() }
        func use() async throws -> String {
            let error = await #expect(throws: MachineError.self) {
                try await LibvirtHost(uri: nil).perform {
                    _ = try LabNetwork.ensure($0, name: "swarmlab@test", cidr: MachineSubnet("192.168.78.1/24"))
                }
            }
            return "\(try #require(error))"
        }
        let network = try await LibvirtHost(uri: nil).perform {
            let network = try LabNetwork.ensure($0, name: "swarmlab@test", cidr: MachineSubnet("192.168.78.1/24")).network
            try network.destroy()
            return network
        }
        try await ip("link add vpn0 type bridge")
        try await ip("link set vpn0 up")
        try await ip("route add 192.168.78.0/24 dev vpn0")
        #expect(try await use().hasSuffix("sudo ip route del 192.168.78.0/24 dev vpn0"))
        try network.undefine()
        let advice = try await use()
        #expect(advice.contains("through vpn0, perhaps a VPN: choose another subnet (--libvirt-cidr"), "\(advice)")
        try await ip("link delete vpn0")
    }
}
