import SeededRandom
import SwarmModel
import SwarmSupport
import Testing

@testable import SwarmManager

@Suite struct NodeMonitorTests {
    private let start = ContinuousClock.now
    private let timeouts = Timeouts.standard

    private func seconds(_ value: Double) -> ContinuousClock.Instant { start + .seconds(value) }

    @Test func `with a short heartbeat period, a silent node is down after 4.5 seconds`() {
        let monitor = RegularlyCheckedMonitor(known: [], start: start)
        monitor.open("a", session: 1, now: start)
        monitor.open("b", session: 2, now: start)
        var found: [String: Double] = [:]
        for second in 0..<10 {
            if second < 3 { #expect(!monitor.recordMessage(from: "a", session: 1, now: seconds(Double(second)))) }
            #expect(!monitor.recordMessage(from: "b", session: 2, now: seconds(Double(second))))
            found.merge(monitor.failures(from: Double(second), to: Double(second + 1))) { first, _ in first }
        }
        #expect(found == ["a": 6.5])
    }

    @Test func `a disconnected node has a moment to return`() {
        let monitor = RegularlyCheckedMonitor(known: [], start: start)
        monitor.open("a", session: 1, now: start)
        monitor.open("b", session: 2, now: start)
        monitor.close("a", session: 1, now: start)
        monitor.close("b", session: 2, now: start)
        #expect(monitor.failures(from: 0, to: 3).isEmpty)
        monitor.open("a", session: 3, now: seconds(3))
        #expect(monitor.failures(from: 3, to: 4) == ["b": 3.5])
        #expect(monitor.isConnected("a") && !monitor.isConnected("b"))
    }

    @Test func `a node has more time if it closes its session for an upgrade`() {
        let monitor = RegularlyCheckedMonitor(known: [], start: start)
        for (session, id) in ["upgraded", "gone", "silent"].enumerated() {
            monitor.open(id, session: UInt64(session), now: start)
        }
        monitor.close("upgraded", session: 0, now: start, isUpgrading: true)
        monitor.close("gone", session: 1, now: start, isUpgrading: true)
        #expect(Array(monitor.failures(from: 0, to: 14).keys) == ["silent"])
        monitor.open("upgraded", session: 3, now: seconds(14))
        #expect(monitor.failures(from: 14, to: 16) == ["gone": 15])
    }

    @Test func `closing a replaced session has no effect`() {
        let monitor = RegularlyCheckedMonitor(known: [], start: start)
        monitor.open("a", session: 1, now: start)
        monitor.open("a", session: 2, now: start)
        monitor.close("a", session: 1, now: start)
        #expect(monitor.isConnected("a"))
        #expect(!monitor.recordMessage(from: "a", session: 1, now: seconds(1)))
        #expect(monitor.failures(from: 0, to: 5) == ["a": 4.5])
    }

    @Test func `a message brings a node back`() {
        let monitor = RegularlyCheckedMonitor(known: ["a"], start: start)
        #expect(monitor.failures(from: 0, to: 6) == ["a": 5])
        monitor.open("a", session: 1, now: seconds(6))
        #expect(monitor.failures(from: 6, to: 11) == ["a": 10.5])
        #expect(monitor.recordMessage(from: "a", session: 1, now: seconds(11)))
        #expect(!monitor.recordMessage(from: "a", session: 1, now: seconds(11)))
    }

    @Test func `a suspended manager does not blame its nodes`() {
        let monitor = RegularlyCheckedMonitor(known: [], start: start)
        monitor.open("a", session: 1, now: start)
        #expect(monitor.failures(from: 0, to: 2).isEmpty)
        // A suspended machine, or an overloaded host.
        #expect(monitor.check(now: seconds(62)).isEmpty)
        #expect(!monitor.recordMessage(from: "a", session: 1, now: seconds(62.1)))
        #expect(monitor.failures(from: 62, to: 65).isEmpty)
    }

    @Test func `a removed node is not monitored`() {
        let monitor = RegularlyCheckedMonitor(known: ["a"], start: start)
        monitor.forget("a")
        #expect(monitor.failures(from: 0, to: 10).isEmpty)
        monitor.expect("a", now: seconds(10))
        #expect(monitor.failures(from: 10, to: 16) == ["a": 15])
    }

    /// Simulates thousands of histories in which ten nodes fall silent, disconnect and return, while the manager is suspended now
    /// and then. A node that sends a message every second must never be reported as down; a node that is silent for six seconds
    /// must be.
    @Test func `random histories yield no false or missed failures`() {
        for seed in 0..<2000 as Range<UInt64> {
            var random = SeededRandom(seed: seed)
            var monitor = NodeMonitor(known: [], timeouts: timeouts, now: start)
            monitor.heartbeatPeriod = .milliseconds(500)
            var nodes = (0..<10).map { Simulated(id: "n\($0)") }
            var now = start
            var session: UInt64 = 0
            for _ in 0..<200 {
                now += NodeMonitor.checkInterval
                let stall = Int.random(in: 0..<100, using: &random) == 0
                if stall { now += .seconds(Int.random(in: 1...60, using: &random)) }
                for index in nodes.indices {
                    nodes[index].step(&monitor, &session, &random, now: now, stalled: stall)
                }
                let gone = monitor.check(now: now)
                for index in nodes.indices {
                    let node = nodes[index]
                    if gone.contains(node.id) {
                        #expect(!node.isAlive, "seed \(seed): \(node.id) is alive but reported as down")
                        nodes[index].isFound = true
                    }
                    #expect(
                        node.isAlive || nodes[index].isFound || node.silence <= 6,
                        "seed \(seed): \(node.id) has been silent for \(node.silence) s")
                }
            }
        }
    }

    @Test func `a node is silent first, and down after Docker's times`() {
        var monitor = NodeMonitor(known: ["absent"], timeouts: timeouts, now: start)
        for (session, id) in ["closed", "cut", "back"].enumerated() { monitor.open(id, session: UInt64(session), now: start) }
        monitor.close("closed", session: 0, now: start)
        var (silent, down): ([String: Double], [String: Double]) = ([:], [:])
        for time in stride(from: 0.25, through: 31, by: 0.25) {
            if time >= 14 { #expect(monitor.recordMessage(from: "back", session: 2, now: seconds(time)) == (time == 14)) }
            for id in monitor.check(now: seconds(time)) { down[id] = time }
            for node in monitor.takeSilent(now: seconds(time)) {
                silent[node.hasConnected ? node.id : "unknown \(node.id)"] = time
            }
        }
        #expect(silent == ["closed": 3.5, "cut": 4.5, "back": 4.5, "unknown absent": 5])
        #expect(down == ["closed": 15, "cut": 15, "absent": 30])
    }

    @Test(arguments: [(5, 4, 15.0), (5, 5, 20), (5, 9, 20), (5, 10, 25), (30, 29, 90), (1, 4, 8.5)])
    func `the periods count from the last heartbeat that Docker would have sent`(period: Int, lastMessage: Int, down: Double) {
        let monitor = RegularlyCheckedMonitor(known: [], start: start, heartbeatPeriod: .seconds(period))
        monitor.open("a", session: 1, now: start)
        for time in (1...lastMessage).map(Double.init) {
            #expect(monitor.failures(from: time - 1, to: time).isEmpty)
            _ = monitor.recordMessage(from: "a", session: 1, now: seconds(time))
        }
        #expect(monitor.failures(from: Double(lastMessage), to: 130) == ["a": down])
    }

    @Test func `an emulated node is silent as early as Docker's gossip notices it`() {
        var monitor = NodeMonitor(known: [], timeouts: .emulated, now: start)
        for (session, id) in ["cut", "upgraded"].enumerated() { monitor.open(id, session: UInt64(session), now: start) }
        for id in ["cut", "upgraded"] { monitor.expect(.upgrade, of: id) }
        monitor.close("upgraded", session: 1, now: start)
        #expect(monitor.takeSilent(now: seconds(5.25)).isEmpty)
        #expect(monitor.takeSilent(now: seconds(5.5)).map(\.id) == ["cut"])
    }

    @Test func `a node that has announced its stop is silent at once, until its next session`() {
        var monitor = NodeMonitor(known: [], timeouts: timeouts, now: start)
        monitor.open("a", session: 1, now: start)
        monitor.expect(.stop, of: "a")
        #expect(monitor.takeSilent(now: start).map(\.id) == ["a"])
        var down: Double?
        for time in stride(from: 0.25, through: 16, by: 0.25) {
            if time < 4 { #expect(monitor.recordMessage(from: "a", session: 1, now: seconds(time)) == false) }
            if monitor.check(now: seconds(time)) == ["a"] { down = time }
        }
        #expect(down == 15)
        monitor.open("a", session: 2, now: seconds(16))
        #expect(monitor.takeSilent(now: seconds(16)).isEmpty)
    }

    @Test func `an announcement that arrives during the next session does not fail the node`() {
        var monitor = NodeMonitor(known: [], timeouts: timeouts, now: start)
        monitor.open("a", session: 2, now: start)
        monitor.expect(.stop, of: "a")
        var returns: [Double] = []
        for time in stride(from: 0.25, through: 20, by: 0.25) {
            if monitor.recordMessage(from: "a", session: 2, now: seconds(time)) { returns.append(time) }
            #expect(monitor.check(now: seconds(time)).isEmpty)
            _ = monitor.takeSilent(now: seconds(time))
        }
        #expect(returns == [4.5])
    }
}

/// A monitor that is checked at the regular interval.
private final class RegularlyCheckedMonitor {
    private var monitor: NodeMonitor
    private let start: ContinuousClock.Instant

    init(known: [String], start: ContinuousClock.Instant, heartbeatPeriod: Duration = .milliseconds(500)) {
        monitor = NodeMonitor(known: known, timeouts: .standard, now: start)
        monitor.heartbeatPeriod = heartbeatPeriod
        self.start = start
    }

    func open(_ id: String, session: UInt64, now: ContinuousClock.Instant) { monitor.open(id, session: session, now: now) }
    func close(_ id: String, session: UInt64, now: ContinuousClock.Instant, isUpgrading: Bool = false) {
        if isUpgrading { monitor.expect(.upgrade, of: id) }
        monitor.close(id, session: session, now: now)
    }
    func recordMessage(from id: String, session: UInt64, now: ContinuousClock.Instant) -> Bool {
        monitor.recordMessage(from: id, session: session, now: now)
    }
    func expect(_ id: String, now: ContinuousClock.Instant) { monitor.expect(id, now: now) }
    func forget(_ id: String) { monitor.forget(id) }
    func isConnected(_ id: String) -> Bool { monitor.isConnected(id) }
    func check(now: ContinuousClock.Instant) -> [String] { monitor.check(now: now) }

    /// Checks four times a second, from one second to another.
    ///
    /// - Returns: the nodes that went down, with the second of their detection.
    func failures(from: Double, to: Double) -> [String: Double] {
        var found: [String: Double] = [:]
        for step in Int(from * 4)..<Int(to * 4) {
            let time = Double(step + 1) / 4
            for id in monitor.check(now: start + .seconds(time)) { found[id] = time }
        }
        return found
    }
}

/// A simulated node. While alive, it is connected and sends a message at least once a second.
private struct Simulated {
    var id: String
    var session: UInt64?
    var isAlive = true
    var isFound = false
    /// Seconds since the last message, excluding the manager's suspensions.
    var silence = 0.0

    mutating func step(
        _ monitor: inout NodeMonitor, _ next: inout UInt64, _ random: inout SeededRandom, now: ContinuousClock.Instant,
        stalled: Bool
    ) {
        if Int.random(in: 0..<40, using: &random) == 0 {
            isAlive.toggle()
            if !isAlive, Bool.random(using: &random), let session {
                monitor.close(id, session: session, now: now)
                self.session = nil
            }
        }
        guard isAlive else {
            if silence > 0 || session != nil || isFound { silence += 0.25 }
            return
        }
        (silence, isFound) = (0, false)
        if session == nil || Int.random(in: 0..<30, using: &random) == 0 {
            next += 1
            session = next
            monitor.open(id, session: next, now: now)
        } else if let session {
            _ = monitor.recordMessage(from: id, session: session, now: now)
        }
    }
}
