import Checkout
import Foundation
import MachineModel
import Testing

@testable import LabFile

/// The meaning of the key `system` and the option `--system` for roles, Docker and the orchestrator.
@Suite struct SystemSettingsTests {
    private func read(_ keys: String) throws -> Topology { try #require(TopologyReader.read("{name: x, \(keys)}").topology) }

    /// Returns the system of each machine, with a plus if it gets Docker.
    private func systems(of lab: Topology) -> [String] {
        lab.machines.map { lab.request(for: $0, in: URL(filePath: "/")) }.map {
            ($0.system?.description ?? "") + ($0.hasEngine ? "+" : "")
        }
    }

    @Test func `only a role or an engine brings Docker`() throws {
        let lab = try read("defaults: {system: rocky-9}, machines: {a: , b: manager, c: {engine: {labels: {a: b}}}}")
        #expect(lab.machines.map(\.role) == [.none, .manager, .none])
        #expect(systems(of: lab) == ["rocky-9", "rocky-9+", "rocky-9+"] && lab.orchestrator == .engine)
    }

    @Test func `a server can stand beside a swarm with swarmd, but not in it`() throws {
        let lab = try read("managers: 1, machines: {db: {system: debian-13}}")
        #expect(lab.machines.map { lab.request(for: $0, in: URL(filePath: "/")).orchestrator } == [.swarmd, .engine])
        let (_, diagnostics) = TopologyReader.read("{name: x, orchestrator: swarmd, managers: {count: 1, system: debian-13}}")
        #expect(diagnostics.contains { $0.text(file: "f").contains("use the orchestrator engine") })
    }

    @Test(arguments: [
        ("managers: 1, machines: {db: {system: debian-13}}", ["+", "rocky-9"]),
        ("machines: {a: none}, fileServer: nas", ["rocky-9+", "+"]),
    ])
    func `the option replaces the systems of the file, or else the guest image`(keys: String, result: [String]) throws {
        var lab = try read(keys)
        try lab.replaceSystems(by: SystemSource("rocky-9"))
        #expect(systems(of: lab) == result)
    }

    @Test func `the option is refused if it would change nothing`() throws {
        var lab = try read("machines: {a: {role: none, create: steps}}")
        #expect(throws: LabError.self) { try lab.replaceSystems(by: SystemSource("rocky-9")) }
    }

    @Test(arguments: [("orchestration", 3), ("swarm", 3), ("kubeadm", 3)])
    func `the examples from Vagrant are valid, and shorter than their Vagrantfiles`(name: String, machines: Int) throws {
        let file = Checkout.file("integrations/examples/vagrant/\(name).yaml")
        let text = try String(contentsOf: file, encoding: .utf8)
        #expect(TopologyReader.read(text).topology?.machines.count == machines)
        let lines = try #require(text.firstMatch(of: #/Vagrantfile of (\d+) lines/#).flatMap { Int($0.1) })
        #expect(text.split(separator: "\n").count <= lines)
    }
}
