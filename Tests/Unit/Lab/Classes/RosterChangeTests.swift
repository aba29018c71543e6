import Testing

@testable import LabClasses

struct RosterChangeTests {
    private func roster(_ numbers: [Int], lab: String = "/labs/web.yaml", key: String = "k") -> ClassRoster {
        ClassRoster(
            name: "swarm", lab: lab, students: numbers.map { .init(number: $0, key: "\(key)\($0)") }, trainerKey: "t",
            isLight: true)
    }

    @Test func `a first roster starts all labs in order`() {
        let change = RosterChange(from: nil, to: roster([3, 1, 2]), existing: [])
        #expect(change.added.map(\.number) == [1, 2, 3])
        #expect(change.removed.isEmpty)
    }

    @Test func `a later roster adds and removes students`() {
        let change = RosterChange(from: roster([1, 2]), to: roster([2, 3]), existing: ["swarm-01", "swarm-02"])
        #expect(change.added.map(\.number) == [3])
        #expect(change.removed == ["swarm-01"])
        #expect(change.renamed.isEmpty)
    }

    @Test func `a new key changes no machines`() {
        let change = RosterChange(from: roster([1, 2]), to: roster([1, 2], key: "n"), existing: ["swarm-01", "swarm-02"])
        #expect(change.added.isEmpty && change.removed.isEmpty)
        #expect(change.renamed.map(\.key) == ["n1", "n2"])
    }

    @Test func `another lab file replaces the machines`() {
        let change = RosterChange(from: roster([1]), to: roster([1], lab: "/labs/db.yaml"), existing: ["swarm-01"])
        #expect(change.removed == ["swarm-01"])
        #expect(change.added.map(\.number) == [1])
    }

    @Test func `a restarted server removes students that left meanwhile`() {
        let change = RosterChange(from: nil, to: roster([1]), existing: ["swarm-01", "swarm-02"])
        #expect(change.removed == ["swarm-02"])
        #expect(change.added.map(\.number) == [1])
        #expect(RosterChange(from: nil, to: nil, existing: ["swarm-01"]).removed == ["swarm-01"])
    }
}
