import Foundation
import Synchronization
import Testing

@testable import LabCommands

/// The choice of light machines for a class, on a host that would emulate virtual ones.
@Suite struct ClassChoiceTests {
    private final class Screen: Sendable { let text = Mutex("") }

    /// - Parameter answer: nil without a terminal.
    private func choose(variable: String? = nil, answer: String?) async -> (isLight: Bool, screen: String) {
        let screen = Screen()
        var context = CommandContext(write: { _, data in screen.text.withLock { $0 += String(decoding: data, as: UTF8.self) } })
        context.environment = variable.map { ["MACHINE_LIGHT": $0] } ?? [:]
        context.ask = { question in
            if answer != nil { screen.text.withLock { $0 += question } }
            return answer
        }
        let isLight = await CommandContext.$current.withValue(context) { await ClassUp.chooseLight(on: "big1") { true } }
        return (isLight, screen.text.withLock { $0 })
    }

    @Test(arguments: [("", false), ("n", false), ("y", true), (" Yes", true)])
    func `the trainer hears of the risk, and decides`(answer: String, isLight: Bool) async {
        let choice = await choose(answer: answer)
        #expect(choice.isLight == isLight)
        #expect(choice.screen.contains(/can become root of big1.\nUse light machines\?/))
    }

    @Test func `a script's output names the risk`() async {
        let choice = await choose(answer: nil)
        #expect(choice.isLight && choice.screen.contains("can become root of big1"))
    }

    @Test(arguments: ["0", "false", "no"])
    func `the variable forbids light machines`(variable: String) async {
        #expect(await choose(variable: variable, answer: "y") == (false, ""))
    }
}
