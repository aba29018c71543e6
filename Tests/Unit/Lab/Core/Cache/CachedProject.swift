import Foundation
import LabFakes
import MachineHost
import Processes
import Synchronization
import Testing

@testable import LabCore
@testable import LabFile

/// A lab with a set-up, on machines in memory that can be parked.
final class CachedProject: Sendable {
    let fixture = LabFixture(
        FakeFleet(onMachine: { _, command in
            CommandResult(status: command == "false" ? 1 : 0, standardOutput: Data("\(command)\n".utf8))
        }))
    let parking: FakeParking
    private let notes = Mutex<[String]>([])

    static let lab = """
        name: shop
        managers: {count: 1, memory: 512, labels: {zone: a}}
        workers: 1
        variables: {colour: red, unused: one}
        setup:
          - {on: manager-1, run: "paint ${colour}", capture: {painted: "paint (.*)"}}
          - {on: host, run: "bash play.sh; export PLAYED=yes", sources: [roles/]}
          - {on: worker-1, run: "last ${painted}"}
        steps:
          - {on: manager-1, run: "test ${painted}"}

        """

    init() throws {
        parking = FakeParking(for: fixture.fleet, store: fixture.store.machines)
        fixture.fleet.store.withLock { $0 = fixture.store.machines }
        fixture.fleet.state.withLock { $0.userEnvironment = ["PATH": "/usr/bin:/bin"] }
        try write("x.yaml", Self.lab)
        try write("play.sh", "test -s $ANSIBLE_INVENTORY")
        try write("roles/web/main.yml", "one")
    }

    deinit {
        fixture.end()
        try? FileManager.default.removeItem(atPath: fixture.root.path + ".outside")
    }

    var entries: [ParkingLot.Entry] { ParkingLot(store: fixture.store.machines).entries }
    var said: String { notes.withLock { $0.joined(separator: "\n") } }

    func write(_ path: String, _ text: String) throws {
        let file = fixture.root.appending(path: path)
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: file)
    }

    func set(_ variable: String, to value: String?) { fixture.fleet.state.withLock { $0.userEnvironment?[variable] = value } }

    /// Runs a command of the user in the project's directory.
    func shell(_ command: String) async throws {
        let result = try await FakeFleet.bash(command, fixture.root, LabEnvironment(), nil)
        try #require(result.succeeded, "\(command): \(result.errorText)")
    }

    /// Makes these host commands the whole set-up.
    func setUp(with commands: String...) throws {
        let steps = commands.map { "  - {on: host, sources: [], run: \"\($0)\"}\n" }
        try write("x.yaml", "name: shop\nmanagers: 1\nsetup:\n" + steps.joined())
    }

    func edit(_ path: String, _ old: String, _ new: String) throws {
        let text = try String(contentsOf: fixture.root.appending(path: path), encoding: .utf8)
        try #require(text.contains(old))
        try write(path, text.replacing(old, with: new))
    }

    func workspace(isFresh: Bool = false) throws -> Workspace {
        let text = try String(contentsOf: fixture.root.appending(path: "x.yaml"), encoding: .utf8)
        var lab = try fixture.workspace(text, isFresh: isFresh)
        lab.events = { [self] in if case .note(let text) = $0 { notes.withLock { $0.append(text) } } }
        return lab
    }

    /// Returns the lab as if its file were in a subdirectory.
    func workspace(in directory: String) throws -> Workspace {
        let lab = try workspace()
        try write("\(directory)/x.yaml", lab.source)
        return Workspace(
            topology: lab.topology, file: fixture.root.appending(path: "\(directory)/x.yaml"), source: lab.source,
            fleet: lab.fleet,
            store: lab.store, events: lab.events)
    }

    @discardableResult
    func up(isFresh: Bool = false) async throws -> BuildSummary {
        notes.withLock { $0 = [] }
        let lab = try workspace(isFresh: isFresh)
        return try await LabBuilder(lab, options: BuildOptions(timeout: .seconds(2))).reach(.start).summary
    }

    func down() async throws { _ = try await fixture.down("shop") }

    /// Brings the lab up and takes it down.
    @discardableResult
    func cycle() async throws -> BuildSummary {
        let summary = try await up()
        try await down()
        return summary
    }
}
