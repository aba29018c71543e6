import LabFakes
import MachineHost
import Testing

struct PollingTests {
    /// Returns the seconds at which a wait of ten seconds makes its attempts.
    private func attempts(beginningWith pause: Duration? = nil, taking time: Duration = .zero) async throws -> [Int64] {
        try await VirtualClock.run {
            var polling = Polling(within: .seconds(10), every: .seconds(4), beginningWith: pause)
            var times: [Int64] = []
            repeat {
                times.append(Instant.now.offset.components.seconds)
                try await Time.sleep(for: time)
            } while try await polling.next()
            return times
        }
    }

    @Test func `the last attempt is at the deadline`() async throws {
        #expect(try await attempts() == [0, 4, 8, 10])
    }

    @Test func `pauses grow up to the interval`() async throws {
        #expect(try await attempts(beginningWith: .seconds(1)) == [0, 1, 3, 7, 10])
    }

    @Test func `an attempt that passes the deadline is the last`() async throws {
        #expect(try await attempts(taking: .seconds(11)) == [0])
    }
}
