import Testing

@testable import MachineCore

@Suite struct LiveCheckpointTests {
    @Test func `no machine runs on while another one stands still`() {
        #expect(LiveCheckpoint.shouldPause([.firstRound, .paused]))
        #expect(!LiveCheckpoint.shouldPause([.firstRound, .furtherRounds]))
        #expect(LiveCheckpoint.shouldPause([.furtherRounds, .furtherRounds]))
    }
}
