import Foundation
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

struct ProvisioningTests {
    private static func file(_ script: String = "docker swarm init") -> String {
        "name: t\ndefaults: {role: none, provision: {run: '\(script)'}}\nmachines: {z: , a: , m: }\n"
    }

    private func provisioned(_ fleet: FakeFleet) -> [String] {
        fleet.calls.filter { $0.hasPrefix("finishProvisioning") }.map { String($0.suffix(1)) }
    }

    @Test func `scripts run in the order of the file, and the next lab up continues after a failure`() async throws {
        let lab = LabFixture()
        defer { lab.end() }
        lab.fleet.state.withLock { $0.failing = ["finishProvisioning a"] }
        await #expect(throws: LabError.self) { try await lab.up(Self.file(), options: .init(keepsOnFailure: true)) }
        #expect(lab.fleet.state.withLock { $0.logins.sorted() } == ["a", "m", "z"])
        lab.fleet.state.withLock { $0.failing = [] }
        #expect(try await lab.up(Self.file()).provisioned == ["a", "m"])
        #expect(try await lab.up(Self.file()).isNothing)
        #expect(provisioned(lab.fleet) == ["z", "a", "a", "m"])
    }

    @Test func `a changed script is demanded until it has run, and again after a rewind`() async throws {
        let lab = LabFixture()
        defer { lab.end() }
        _ = try await lab.up(Self.file())
        let changed = try lab.workspace(Self.file("sysctl -w vm.swappiness=1"))
        try await SnapshotManager(changed).create("old")
        try await SnapshotManager(changed).take(.before(stepAfter: .start, drift: nil))
        #expect(try await MachineChanges(changed).description()?.contains("lab provision t") == true)
        _ = try await LabProvisioning(changed).run(on: ["z", "a"])
        #expect(try await MachineChanges(changed).description()?.contains("file:\n  m: provision\n") == true)
        _ = try await LabProvisioning(changed).run(on: ["m"])
        #expect(try await MachineChanges(changed).description() == nil)
        #expect(try SnapshotManager(changed).checkpoints().map(\.name) == ["old"])
        _ = try await SnapshotManager(changed).rewind(to: "old")
        #expect(try await MachineChanges(changed).description()?.contains("z: provision") == true)
    }

    @Test func `light machines are not reset by a restart, which would end what a script has started`() throws {
        let lab = LabFixture()
        #expect(try lab.workspace(Self.file("nohup server &")).topology.restartPoint == nil)
        #expect(try lab.workspace(Self.file("touch /etc/done")).topology.restartPoint == 0)
    }

    @Test(arguments: [
        ("role: none, provision: {run: 'cat /vagrant/token'}", "folders: ['.:/vagrant']"),
        ("system: debian-13, provision: {run: 'ip address show eth1'}", "networks: [{subnet"),
        ("role: none, provision: {run: 'ip address show enp0s8'}", "eth1"),
        ("role: none, provision: {run: 'sudo bash setup.sh node 10.0.0.1'}", "run: [./setup.sh node 10.0.0.1]"),
        ("role: manager, provision: {run: 'docker swarm init'}", "role: none"),
        ("role: none, provision: {path: setup.sh}", "run: ./setup.sh"),
        ("role: none, provision: {run: ./setup.sh, args: node}", "run: ./setup.sh ARGUMENT"),
        ("role: none, box: debian/trixie64", "system: debian-13"),
    ])
    func `what a script expects of Vagrant is answered with the lines to write`(settings: String, line: String) throws {
        let lab = LabFixture()
        defer { lab.end() }
        try FileManager.default.createDirectory(at: lab.root, withIntermediateDirectories: true)
        try Data("true\n".utf8).write(to: lab.root.appending(path: "setup.sh"))
        let (topology, diagnostics) = TopologyReader.read("name: t\nmachines:\n  a: {\(settings)}\n")
        let messages = (diagnostics + (topology?.scriptAdvice(in: lab.root) ?? [])).map { $0.text(file: "") }
        #expect(messages.count == 1 && messages[0].contains(line), "\(messages)")
    }
}
