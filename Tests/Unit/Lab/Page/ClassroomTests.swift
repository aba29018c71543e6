import Foundation
import Testing

@testable import LabClasses
@testable import LabFile
@testable import LabPage

@Suite(.timeLimit(.minutes(5))) struct ClassroomTests {
    private let store = ClassStore(root: FileManager.default.temporaryDirectory.appending(path: UUID().uuidString), name: "swarm")

    /// A class whose host has no machines.
    private func classroom() async throws -> Classroom {
        let roster = ClassRoster(
            name: "swarm", lab: "/none.yaml", students: [.init(number: 1, key: "adak7m29"), .init(number: 2, key: "linx4p83")],
            trainerKey: "trainerkey", isLight: true, elsewhere: [ClassKey.digest("gracek2k"): "https://10.0.0.2:8443"])
        try store.save(roster)
        let host = Classroom.Host(
            open: { _, _, _ in throw LabError("no machines") }, remove: { _, _ in },
            certify: { _, _ in throw LabError("no certificates") },
            log: { _ in })
        let classroom = try Classroom("swarm", store: store, host: host)
        try await classroom.apply(roster)
        return classroom
    }

    private func end() { try? store.remove() }

    @Test func `a student's key opens that student's page only`() async throws {
        defer { end() }
        let classroom = try await classroom()
        // Students cannot choose another page, or that of the trainer.
        let entry = PageRequest.Entry(key: "LINX-4P83", student: 1, isOverview: true)
        guard case .visit(let visit) = await classroom.admitStudent(entry, UUID()) else { throw LabError("refused") }
        #expect(visit.welcome?.role == "student")
        let content = await visit.state.changes(after: 0).values["seat"] ?? nil
        #expect(content?.contains(#""number":2"#) == true)
        guard case .unknownKey = await classroom.admitTrainer(entry, UUID()) else { throw LabError("not refused") }
    }

    @Test func `a wrong key is refused after a second`() async throws {
        defer { end() }
        let classroom = try await classroom()
        let start = SuspendingClock.now
        guard case .unknownKey = await classroom.admitStudent(.init(key: "trainerkey"), UUID()) else {
            throw LabError("not refused")
        }
        #expect(SuspendingClock.now - start >= .seconds(1))
    }

    @Test func `students of another host are sent there`() async throws {
        defer { end() }
        guard case .elsewhere(let address) = await (try await classroom()).admitStudent(.init(key: "Grace K2K"), UUID()) else {
            throw LabError("not redirected")
        }
        #expect(address == "https://10.0.0.2:8443")
    }

    @Test func `a trainer types only while the student allows it`() async throws {
        defer { end() }
        let classroom = try await classroom()
        let (ada, trainer) = (UUID(), UUID())
        guard case .visit(let own) = await classroom.admitStudent(.init(key: "adak7m29"), ada),
            case .visit(let watched) = await classroom.admitTrainer(.init(key: "trainerkey", student: 1), trainer)
        else { throw LabError("refused") }
        let typing = PageRequest.type(terminal: "one", text: "ls\r")
        #expect(await own.admit(typing, ada))
        #expect(await watched.admit(.open(terminal: "one"), trainer))
        #expect(await !watched.admit(typing, trainer))
        // The trainer cannot answer the question.
        for command in [PageRequest.SeatCommand.ask, .allow] { _ = await watched.admit(.seat(command), trainer) }
        #expect(await !watched.admit(typing, trainer))
        _ = await own.admit(.seat(.allow), ada)
        #expect(await watched.admit(typing, trainer))
        #expect(await watched.admit(.control(.kill("one")), trainer))
        #expect(await !watched.admit(.resize(terminal: "one", columns: 20, rows: 5), trainer))
        _ = await own.admit(.seat(.end), ada)
        #expect(await !watched.admit(typing, trainer))
        // A permission ends with the visit.
        _ = await watched.admit(.seat(.ask), trainer)
        _ = await own.admit(.seat(.allow), ada)
        await watched.leave(trainer)
        #expect(await !watched.admit(typing, trainer))
    }

    @Test(arguments: [
        ("127.0.0.1:7000", true), ("localhost", true), ("127.0.0.1.evil.example", false), ("localhost:1@evil.example", false),
        ("10.0.0.1:7000", false), ("", false),
    ])
    func `the trainer's page accepts pages of this computer only`(name: String, isLocal: Bool) {
        #expect(Classroom.isLocal(name) == isLocal)
    }

    @Test func `a browser cannot confirm more output than it got`() {
        let terminals = OpenTerminals()
        #expect(terminals.add("one"))
        #expect(!terminals.add("one"))
        terminals.note(100, sentTo: "one")
        #expect(terminals.confirm(1_000_000, shownBy: "one") == 100)
        #expect(terminals.confirm(1, shownBy: "one") == 0)
        #expect(terminals.confirm(-5, shownBy: "one") == 0)
    }
}
