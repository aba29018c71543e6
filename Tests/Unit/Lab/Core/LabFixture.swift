import DockerAPI
import Foundation
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

/// Labs on machines in memory, with their own store.
struct LabFixture {
    let root = TestFolder.path()
    let fleet: FakeFleet
    var store: LabStore { LabStore(root: root) }

    init(_ fleet: FakeFleet = FakeFleet()) { self.fleet = fleet }

    func workspace(_ text: String, isFresh: Bool = false) throws -> Workspace {
        let (topology, diagnostics) = TopologyReader.read(text)
        let valid = try #require(topology, "\(diagnostics)")
        return Workspace(
            topology: valid, file: root.appending(path: "x.yaml"), source: text, fleet: fleet, store: store, isFresh: isFresh)
    }

    func up(_ text: String, options: BuildOptions = .init(timeout: .seconds(2))) async throws -> BuildSummary {
        try await MachineReconciler(workspace(text), options: options).run()
    }

    func down(_ name: String) async throws -> [String] { try await LabDown(name, fleet: fleet, store: store).run() }

    func nodes(from machine: String) async throws -> [SwarmNode] {
        try await fleet.swarm(of: machine).nodes().sorted { $0.hostname < $1.hostname }
    }

    func end() { try? FileManager.default.removeItem(at: root) }
}

extension Workspace {
    mutating func setLight(_ isLight: Bool = true) {
        settings.isLight = isLight
        topology.isLight = isLight
    }
}
