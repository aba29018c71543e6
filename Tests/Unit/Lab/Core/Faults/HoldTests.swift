import Foundation
import LabFakes
import MachineHost
import Testing

@testable import LabCore
@testable import LabFile

/// The faults that the host keeps up, and the restoration of one machine.
struct HoldTests {
    private static let file = FaultListTests.file

    private func withLab(_ body: (Workspace, FakeFleet) async throws -> Void) async throws {
        let lab = LabFixture()
        defer { lab.end() }
        _ = try await lab.up(Self.file)
        lab.fleet.state.withLock { $0.calls = [] }
        try await body(lab.workspace(Self.file), lab.fleet)
    }

    private func state(of name: String, _ lab: Workspace) async throws -> String? {
        try await lab.machines().first { $0.name == name }?.stateName
    }

    /// Moves the ends of all faults into the past.
    private func expire(_ list: FaultList) throws {
        try list.save(list.all().map { ActiveFault(fault: $0.fault, end: $0.fault.hold == nil ? $0.end : Date() - 1) })
    }

    @Test func `a pause begins only when something is there to end it`() async throws {
        try await withLab { lab, fleet in
            fleet.state.withLock { $0.failing = ["startFaultTimer"] }
            await #expect(throws: (any Error).self) { try await Fault(.pause, ["b"]).apply(to: lab) }
            let faults = try FaultList(lab).all()
            #expect(faults == [])
            #expect(try await state(of: "b", lab) == "Running")
        }
    }

    @Test(arguments: [Fault.Verb.pause, .stall])
    func `a held machine gets no login, and gets the other faults at its release`(verb: Fault.Verb) async throws {
        try await withLab { lab, fleet in
            try await Fault(verb, ["b"]).apply(to: lab)
            try await Fault(.cut, ["a"]).apply(to: lab)
            #expect(!fleet.calls.contains { $0.hasPrefix("b") })
            try expire(FaultList(lab))
            try await FaultList(lab).endHoldsInTime()
            #expect(fleet.calls.suffix(2).first == "hold b []")
            #expect(fleet.calls.last?.wholeMatch(of: /b.* begin/) != nil)
            #expect(try FaultList(lab).all(now: .distantPast).map(\.fault.description) == ["cut a"])
        }
    }

    @Test func `a new fault does not drop an overdue pause from the list without ending it`() async throws {
        try await withLab { lab, _ in
            try await Fault(.pause, ["b"]).apply(to: lab)
            try expire(FaultList(lab))
            try await Fault(.cut, ["a"]).apply(to: lab)
            #expect(try await state(of: "b", lab) == "Running")
        }
    }

    @Test func `a pause that cannot be ended stays in the list`() async throws {
        try await withLab { lab, fleet in
            try await Fault(.pause, ["b"]).apply(to: lab)
            try expire(FaultList(lab))
            fleet.state.withLock { $0.failing = ["hold"] }
            await #expect(throws: (any Error).self) { try await FaultList(lab).endOverdueHolds() }
            fleet.state.withLock { $0.failing = [] }
            try await FaultList(lab).endOverdueHolds()
            #expect(try await state(of: "b", lab) == "Running")
        }
    }

    @Test func `healing a pause leaves the stall of the same machine`() async throws {
        try await withLab { lab, fleet in
            var pause = try Fault(.pause, ["b"])
            pause.name = "short"
            try await Fault(.stall, ["b"]).apply(to: lab)
            try await pause.apply(to: lab)
            try await FaultList(lab).heal(named: "short")
            #expect(
                fleet.calls.filter { $0.hasPrefix("hold") }.suffix(2) == [#"hold b ["pause", "stall"]"#, #"hold b ["stall"]"#])
        }
    }

    @Test func `healing resumes a machine although the list is damaged`() async throws {
        try await withLab { lab, _ in
            try await Fault(.pause, ["b"]).apply(to: lab)
            try Data("[{".utf8).write(to: lab.store.faultFile(lab.name))
            try await FaultList(lab).heal()
            #expect(try await state(of: "b", lab) == "Running")
        }
    }

    @Test(arguments: [Fault.Verb.kill, .stop]) func `the end of the power ends a hold`(verb: Fault.Verb) async throws {
        try await withLab { lab, _ in
            try await Fault(.stall, ["a", "b"]).apply(to: lab)
            try await Fault(verb, ["b"]).apply(to: lab)
            #expect(try FaultList(lab).all().map(\.fault.description) == ["stall a"])
            let error = await #expect(throws: LabError.self) { try await Fault(.pause, ["b"]).apply(to: lab) }
            #expect(error?.description.contains("needs a running machine") == true)
        }
    }

    @Test func `neither a checkpoint nor a suspension is saved during a hold`() async throws {
        try await withLab { lab, _ in
            try await Fault(.stall, ["b"]).apply(to: lab)
            let error = await #expect(throws: LabError.self) { try await SnapshotManager(lab).create("now") }
            #expect(error?.description.contains(#"during the fault "stall b""#) == true)
            await #expect(throws: LabError.self) { try await LabSuspension(lab).suspend() }
        }
    }

    @Test func `a restored machine has the faults that are in force`() async throws {
        try await withLab { lab, fleet in
            try await SnapshotManager(lab).create("night")
            try await Fault(.cut, ["b"]).apply(to: lab)
            let error = await #expect(throws: LabError.self) {
                try await Fault(.restore, ["b"], [.checkpoint: "nihgt"]).apply(to: lab)
            }
            #expect(error?.description.contains(#"did you mean "night""#) == true)
            try await Fault(.restore, ["b"], [.checkpoint: "night"]).apply(to: lab)
            let calls = fleet.calls.drop { $0 != "restore b night" }
            #expect(calls.contains { $0.wholeMatch(of: /b.* begin/) != nil })
        }
    }

    @Test func `a step cannot restore from a checkpoint that no step has created`() {
        let text = Self.file + "steps:\n  - fault: {restore: b, checkpoint: night}\n"
        #expect("\(TopologyReader.read(text).diagnostics)".contains("no earlier step creates"))
    }
}
