import Foundation
import Processes
import SeededRandom
import Testing

@testable import MachineCore
@testable import MachineModel

@Suite struct AgentShellTests {
    private func status(_ json: String) throws -> AgentShell.Status {
        try JSONDecoder().decode(AgentShell.Status.self, from: Data(json.utf8))
    }

    @Test func `a program's result is read from the agent's answer`() throws {
        #expect(try status(#"{"exited":false}"#).result == nil)
        #expect(
            try status(#"{"exited":true,"exitcode":7,"out-data":"b3V0"}"#).result
                == CommandResult(status: 7, standardOutput: Data("out".utf8)))
        #expect(try status(#"{"exited":true,"signal":9}"#).result?.status == 137)
    }

    @Test func `a guest can send any answer`() {
        let values = ["2147483647", "-2147483648", "99999999999", "-1", "1.5", "null", "true", "\"===\"", "\"b3V0\"", "[]", "{}"]
        for seed: UInt64 in 1...500 {
            var random = SeededRandom(seed: seed)
            let members = ["exitcode", "signal", "out-data", "err-data"].shuffled(using: &random).prefix(2).map {
                "\"\($0)\":\(values.randomElement(using: &random) ?? "")"
            }
            let result = try? status("{\"exited\":true,\(members.joined(separator: ","))}").result
            #expect((result?.standardOutput.count ?? 0) < 10, "seed \(seed)")
        }
    }
}
