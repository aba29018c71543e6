import Foundation
import LabFakes
import MachineHost
import Synchronization

@testable import LabCommands
@testable import LabCore

/// Runs `lab` commands in this process, with machines in memory and a temporary store.
struct CommandLineFixture {
    struct Outcome: Equatable {
        var status: Int32
        var output: String
        var errors: String
    }

    let root = TestFolder.path()
    let fleet: FakeFleet
    /// Without the variables of a CI system that runs these tests.
    var environment: [String: String] = [:]

    init(_ fleet: FakeFleet = FakeFleet()) throws {
        self.fleet = fleet
        fleet.store.withLock { [root] in $0 = MachineStore(root: root) }
        try FileManager.default.createDirectory(at: root, withIntermediateDirectories: true)
    }

    func end() { try? FileManager.default.removeItem(at: root) }

    var store: LabStore { LabStore(root: root) }

    /// Writes a lab file and returns its path.
    func file(_ text: String, _ name: String = "x.yaml") throws -> String {
        let file = root.appending(path: name)
        try Data(text.utf8).write(to: file)
        return file.path
    }

    /// Runs `lab COMMAND …` with the store of this fixture.
    func lab(_ words: String...) async -> Outcome { await lab(words) }

    func lab(_ words: [String]) async -> Outcome {
        let captured = CapturedOutput()
        let fleet = fleet
        let context = CommandContext(
            makeFleet: { _ in fleet }, write: { stream, data in captured.add(stream, data) }, isTerminal: false,
            environment: environment)
        // Options must precede `--`.
        let verbs = words.first == "cache" ? 2 : 1
        let words = words.isEmpty ? [] : Array(words.prefix(verbs)) + ["--storage-path", root.path] + words.dropFirst(verbs)
        let status = await LabProgram.run(words, in: context)
        return Outcome(status: status, output: captured.text(.output), errors: captured.text(.errors))
    }
}

/// Collects the output of a command.
private final class CapturedOutput: Sendable {
    private let data = Mutex<(output: Data, errors: Data)>((Data(), Data()))

    func add(_ stream: CommandContext.Stream, _ piece: Data) {
        data.withLock { if stream == .output { $0.output += piece } else { $0.errors += piece } }
    }

    func text(_ stream: CommandContext.Stream) -> String {
        data.withLock { String(decoding: stream == .output ? $0.output : $0.errors, as: UTF8.self) }
    }
}

extension String {
    /// Replaces times, which vary between runs.
    var withoutTimes: String {
        replacing(/\d+ min( \d+ s)?|\d+(\.\d+)? (ms|s)\b/, with: "TIME").replacing(/\d+ seconds?/, with: "AGE")
    }

    /// Also reduces the space between columns, which depends on their content.
    var squeezed: String { withoutTimes.replacing(/\ +/, with: " ") }

    var lines: [String] { split(separator: "\n").map(String.init) }
}
