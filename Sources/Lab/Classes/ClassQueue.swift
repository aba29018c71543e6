import Foundation
import MachineHost

/// Lets this computer prepare a few labs at a time, in order of their students' numbers.
public actor ClassQueue {
    public struct Place: Sendable, Equatable {
        /// The number of labs that come first.
        public var ahead: Int
        /// Why the next lab cannot begin.
        public var obstacle: String?
    }

    /// Permission to prepare a lab, until ``end()``.
    public struct Turn: Sendable {
        fileprivate let queue: ClassQueue
        fileprivate let memory: Int

        public func end() { Task { await queue.leave(memory) } }
    }

    private struct Ticket: Equatable {
        let id = UUID()
        var number: Int
        /// MiB; 0 for machines that return to an earlier state. Those come first, because a student is waiting.
        var memory: Int

        func isBefore(_ other: Ticket) -> Bool { (memory == 0) == (other.memory == 0) ? number < other.number : memory == 0 }
    }

    private let limit: Int
    private let available: @Sendable () -> Int?
    /// Students whose labs may turn out to need a place.
    private var expected: Set<Int> = []
    private var waiting: [Ticket] = []
    private var running = 0
    /// MiB for the labs in preparation, which they do not use yet.
    private var promised = 0

    /// MiB that stay free for the labs that are there.
    static let reserve = 512

    /// - Parameters:
    ///   - limit: the number of labs to prepare at the same time.
    ///   - available: returns the free memory in MiB; nil if unknown.
    public init(limit: Int, available: @escaping @Sendable () -> Int? = ClassQueue.availableMemory) {
        self.limit = limit
        self.available = available
    }

    /// Delays new labs with higher numbers until this student's lab has a place, or does not need one.
    public func expect(_ number: Int) { expected.insert(number) }

    /// Ends an expectation.
    public func dismiss(_ number: Int) { expected.remove(number) }

    /// Waits until a lab may be prepared.
    ///
    /// - Parameter memory: the MiB that a new lab needs; 0 for one that is there.
    public func turn(of number: Int, memory: Int) async throws -> Turn {
        let ticket = Ticket(number: number, memory: memory)
        waiting.insert(ticket, at: waiting.firstIndex { ticket.isBefore($0) } ?? waiting.endIndex)
        expected.remove(number)
        defer { waiting.removeAll { $0 == ticket } }
        while waiting.first != ticket || running >= limit || (memory > 0 && expected.contains { $0 < number })
            || obstacle(to: ticket) != nil
        {
            try await Time.sleep(for: .milliseconds(200))
        }
        running += 1
        promised += memory
        return Turn(queue: self, memory: memory)
    }

    private func leave(_ memory: Int) {
        running -= 1
        promised -= memory
    }

    /// The place of a student's lab; nil if it does not wait.
    public func place(of number: Int) -> Place? {
        guard let index = waiting.firstIndex(where: { $0.number == number }) else { return nil }
        return Place(ahead: index, obstacle: running < limit ? obstacle(to: waiting[0]) : nil)
    }

    private func obstacle(to ticket: Ticket) -> String? {
        guard ticket.memory > 0, let free = available(), free < ticket.memory + promised + Self.reserve else { return nil }
        return "This host has no memory left for another lab: \(free) MiB are free, "
            + "\(ticket.memory + Self.reserve) MiB are needed."
    }

    /// The memory that programs can still get, in MiB.
    @Sendable public static func availableMemory() -> Int? {
        guard let text = try? String(contentsOfFile: "/proc/meminfo", encoding: .utf8),
            let match = text.firstMatch(of: #/MemAvailable:\s+([0-9]+) kB/#), let kibibytes = Int(match.1)
        else { return nil }
        return kibibytes / 1024
    }
}
