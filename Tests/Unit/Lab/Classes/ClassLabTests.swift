import Foundation
import LabFakes
import MachineHost
import Processes
import Testing

@testable import LabClasses
@testable import LabCore
@testable import LabCoreTests
@testable import LabFile

@Suite(.timeLimit(.minutes(5))) struct ClassLabTests {
    private let lesson = LessonFixture()

    private func lab(_ text: String = LessonFixture.lesson) throws -> ClassLab { ClassLab(try lesson.lab.workspace(text)) }

    @Test func `a student from another host continues at the same exercise`() async throws {
        defer { lesson.lab.end() }
        let lab = try lab()
        #expect(try await !lab.isUp())
        try await lab.bringUp(finishedSteps: 2)
        #expect(try await lab.isUp())
        #expect(lesson.names == ["base", "one"])
        try await lesson.learn { _ in try await lesson.wait("the second exercise") { $0.current == 1 && $0.finishedSteps == 2 } }
    }

    @Test(arguments: [false, true])
    func `a seat resumes in the next class unless a student has had it`(wasUsed: Bool) async throws {
        defer { lesson.lab.end() }
        let (fleet, store) = (lesson.lab.fleet, lesson.lab.store.machines)
        let parking = FakeParking(for: fleet, store: store)
        defer { withExtendedLifetime(parking) {} }
        fleet.store.withLock { $0 = store }
        let lab = try lab()
        try await lab.bringUp(finishedSteps: 0)
        // The trainer's reset keeps the student.
        try await lab.takeDown()
        try await lab.bringUp(finishedSteps: 0)
        #expect(fleet.calls.count { $0 == "create a" } == 1)
        try await ClassLab.clearSeat(store, fleet: fleet, wasUsed: wasUsed)
        #expect(ParkingLot(store: store).entries.count == (wasUsed ? 0 : 1))
    }

    @Test func `an interrupted preparation begins again`() async throws {
        defer { lesson.lab.end() }
        let lab = try lab()
        // The machines are there, and perhaps some of the steps.
        _ = try await lesson.lab.up(LessonFixture.lesson)
        try await lab.bringUp(finishedSteps: 2)
        #expect(lesson.lab.fleet.state.withLock { $0.removed } == ["a"])
        // Later starts repeat nothing.
        lesson.names = []
        try await lesson.lab.fleet.power.kill("a")
        #expect(try await !lab.isUp())
        try await lab.bringUp(finishedSteps: 2)
        #expect(lesson.names.isEmpty)
    }

    @Test func `machines that a crash has removed come back at the same exercise`() async throws {
        defer { lesson.lab.end() }
        let lab = try lab()
        try await lab.bringUp(finishedSteps: 2)
        try await lesson.lab.fleet.lifecycle.remove("a")
        lesson.names = []
        #expect(try await !lab.isUp())
        try await lab.bringUp(finishedSteps: 0)
        #expect(lesson.names == ["base", "one"])
    }

    @Test func `a student who has cut the power of one machine finds it so`() async throws {
        defer { lesson.lab.end() }
        let text = "{name: pair, managers: 1, workers: 1}"
        let lab = try lab(text)
        try await lab.bringUp(finishedSteps: 0)
        try await lesson.lab.fleet.power.kill("worker-1")
        #expect(try await lab.isUp())
        try await lab.takeDown()
        #expect(lesson.lab.fleet.names.isEmpty)
    }

    @Test func `nothing is examined while no learner is there`() async throws {
        defer { lesson.lab.end() }
        _ = try await lesson.lab.up(LessonFixture.lesson)
        try await lesson.learn { guide in
            try await lesson.wait("the first exercise") { $0.missing != nil }
            await guide.setPaused(true)
            try await Task.sleep(for: .milliseconds(1100))
            let calls = lesson.lab.fleet.calls.count
            lesson.names.insert("one")
            try await Task.sleep(for: .milliseconds(1500))
            #expect(lesson.lab.fleet.calls.count == calls)
            await guide.setPaused(false)
            try await lesson.wait("praise") { $0.phase == .done }
        }
    }

    @Test func `a command may not print without end`() async throws {
        let fake = FakeFleet { _, command in
            CommandResult(status: 0, standardOutput: Data(repeating: 0x79, count: command == "yes" ? 100_001 : 100_000))
        }
        let fleet = ComposedFleet.forStudent(fake, outputLimit: 100_000)
        let result = try await fleet.shells.run("seq", on: "a", input: nil, timeout: .seconds(9), output: { _, _ in })
        #expect(result.standardOutput.count == 100_000)
        await #expect(throws: OutputLimit.Exceeded.self) {
            _ = try await fleet.shells.run("yes", on: "a", input: nil, timeout: .seconds(9), output: { _, _ in })
        }
    }
}
