import Foundation
import Testing

@testable import LabFile

@Suite struct ServerSettingsTests {
    @Test func `machines inherit software, disks and networks`() throws {
        let (topology, diagnostics) = TopologyReader.read(
            """
            name: t
            fileServer: nas
            defaults: {engine: {version: 20.10}, disks: 1G, networks: 10.1.0.0/24, provision: {packages: [git jq], run: a}}
            machines:
              m: {role: manager, ip: 10.0.5.10, folders: '../site:/site', provision: {run: [b, c]}}
              w: {disks: []}
            """)
        let lab = try #require(topology, "\(diagnostics)")
        let requests = lab.machines.map { lab.request(for: $0, in: URL(filePath: "/nowhere/labs")) }
        #expect(requests.map(\.disksMB) == [[1024], [], []] && requests.map(\.cards.count) == [1, 1, 0])
        #expect(requests[0].customization.packages == ["git", "jq"] && requests[0].customization.scripts == ["b", "c"])
        #expect(requests[0].customization.engine?.description == "20.10")
        #expect(requests[0].folders.map(\.description) == ["/nowhere/site:/site"])
        #expect(requests[1].cidr?.description == "10.0.5.1/24" && requests[1].avoidedAddresses == ["10.0.5.10"])
        #expect(requests.map(\.customization.isFileServer) == [false, false, true] && lab.machines[2].role == .none)
        #expect(lab.needsVirtualMachines && lab.conflictWithClasses != nil)
    }

    @Test(arguments: [
        ("machines: {a: {role: none, engine: {version: 19.03}}}", "but not 19.03"),
        ("machines: {a: {role: none, ip: 10.0.0.300}}", "not an address"),
        ("machines: {a: {role: none, ip: 10.0.0.1}}", "cannot have the address 10.0.0.1"),
        ("machines: {a: {role: manager, ip: 10.0.0.5}, b: {ip: 10.0.1.5}}", "cannot have the address 10.0.1.5"),
        ("machines: {a: {role: manager, ip: 10.0.0.5}, b: {ip: 10.0.0.5}}", "the same address"),
        ("network: 10.0.0.0/16\nmanagers: {count: 3, networks: 10.0.1.0/24}", "overlap"),
        ("managers: {count: 1, networks: 10.0.0.0/16}\nworkers: {count: 1, networks: 10.0.1.0/24}", "overlap"),
        ("managers: {count: 1, networks: '10.0.1.0/24,mtu=1400'}\nworkers: {count: 1, networks: 10.0.1.0/24}", "MTU 1400"),
        ("machines: {a: {role: none, create: steps, disks: 1G}}", "options of docker-machine create"),
        ("managers: 1\nfileServer: true", "needs a name"), ("managers: 1\nsteps: [{upgrade: {drain: false}}]", "has no \"to\""),
        ("managers: 1\nsteps: [{upgrade: {to: 28, machines: other}}]", "no machine \"other\""),
    ])
    func `mistakes are named once`(_ text: String, _ message: String) {
        let diagnostics = TopologyReader.read("name: t\n\(text)").diagnostics
        #expect(diagnostics.map { $0.message.contains(message) } == [true], "\(diagnostics)")
    }
}
