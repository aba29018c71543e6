import Testing

@testable import NFTables

struct LocalTransactionTrackerTests {
    private let tracker = LocalTransactionTracker()

    @Test func `each local transaction is recognized once`() {
        tracker.begin(7)
        #expect(!tracker.consume(8, tables: ["ours"]) && !tracker.consume(nil, tables: ["ours"]))
        #expect(tracker.consume(7, tables: ["ours"]))
        #expect(!tracker.consume(7, tables: ["ours"]))
    }

    @Test func `a reset makes pending transactions foreign`() {
        tracker.begin(7)
        tracker.reset()
        #expect(!tracker.consume(7, tables: ["ours"]))
    }

    /// In a PID namespace, no announcement ever matches.
    @Test func `the number of pending transactions is limited`() {
        for process in 1...100 { tracker.begin(UInt32(process)) }
        #expect(!tracker.consume(100 - UInt32(LocalTransactionTracker.capacity), tables: ["ours"]))
        #expect(
            tracker.consume(101 - UInt32(LocalTransactionTracker.capacity), tables: ["ours"])
                && tracker.consume(100, tables: ["ours"]))
    }

    @Test func `rules are checked again after another program's transaction`() async {
        let tracker = LocalTransactionTracker(isComplete: true)
        var checks = 0
        func check(_ holds: Bool = true) async -> Bool {
            await tracker.areIntact("rules", tables: ["ours"]) {
                checks += 1
                return holds
            }
        }
        #expect(await !check(false) && checks == 1)
        #expect(await check() && checks == 2)
        tracker.begin(7)
        _ = tracker.consume(7, tables: ["ours"])
        #expect(await check() && checks == 2)
        _ = tracker.consume(8, tables: ["ours"])
        #expect(await check() && checks == 3)
    }

    @Test func `only a change of their own table makes rules be checked again`() async {
        let tracker = LocalTransactionTracker(isComplete: true)
        func needsCheck() async -> Bool {
            var wasChecked = false
            _ = await tracker.areIntact("rules", tables: ["ours"]) {
                wasChecked = true
                return true
            }
            return wasChecked
        }
        #expect(await needsCheck())
        _ = tracker.consume(8, tables: ["filter", "nat"])
        #expect(await !needsCheck())
        _ = tracker.consume(8, tables: ["filter", "ours"])
        #expect(await needsCheck())
        tracker.reset()
        #expect(await needsCheck())
    }

    @Test func `a change during the first check is not missed`() async {
        let tracker = LocalTransactionTracker(isComplete: true)
        #expect(await tracker.areIntact("rules", tables: ["ours"]) { !tracker.consume(8, tables: ["ours"]) })
        #expect(await !tracker.areIntact("rules", tables: ["ours"]) { false })
    }

    @Test func `without announcements, rules are always checked`() async {
        for _ in 1...2 { #expect(await !tracker.areIntact("rules", tables: ["ours"]) { false }) }
        #expect(await tracker.areIntact("rules", tables: ["ours"]) { true })
        #expect(await !tracker.areIntact("rules", tables: ["ours"]) { false })
    }
}
