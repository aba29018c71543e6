import Testing

@testable import LabFile

@Suite struct FaultRecordTests {
    @Test func `a record has the faults whose time is not over on the machine's own clock`() {
        #expect(FaultRecord("100 7:60 8:5\n130.00 99.1\n")?.secondsLeft == [7: 31])
        #expect(FaultRecord("none\n")?.secondsLeft == [:])
    }

    @Test(arguments: ["", "130.00 99.1\n", "100 7:x\n130 1", "nan 7:1\n130 1", "100 7:99999999999999999999\n130 1"])
    func `any other answer is no record`(output: String) {
        #expect(FaultRecord(output) == nil)
    }
}
