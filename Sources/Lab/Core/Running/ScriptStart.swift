import Foundation
import LabFile
import Processes

/// The state of a lab after its steps, from which each script starts.
struct ScriptStart: Sendable {
    private let lab: Workspace
    let position: Checkpoint.Progress
    /// True after the first script.
    private var isUsed = false

    /// - Parameter runner: has run the steps, and captured these values.
    init(after runner: StepRunner, _ values: [String: String]) {
        lab = runner.lab
        position = runner.position(after: lab.topology.steps.count, values)
    }

    /// Returns the machines to this state, and a new shell session with that of the steps.
    ///
    /// - Parameter isLast: true if no other script follows.
    /// - Throws: ``StepError``, or `CancellationError`.
    mutating func session(isLast: Bool) async throws -> HostSession {
        defer { isUsed = true }
        do {
            if isUsed { return try await .forTests(of: lab, content: LabReset(lab.quiet).run().position.session) }
            // A later run needs the checkpoint of a lab that stays up.
            if !isLast || !lab.isTemporary { try await LabReset(lab).prepare(at: position) }
            return try await .forTests(of: lab, content: position.session)
        } catch {
            try Task.checkCancellation()
            throw StepError(description: "cannot prepare the machines for the script: \(error)")
        }
    }
}

extension Step {
    /// Runs a script on this computer. Its failure does not affect the next one, which has other machines.
    init(script: URL, isStrict: Bool) {
        let path = ShellWord.quote(script.path).replacing("${", with: "$${")
        // Files from an archive or another system may not be executable.
        let isExecutable = FileManager.default.isExecutableFile(atPath: script.path)
        let start = String(decoding: (try? FileHandle(forReadingFrom: script).read(upToCount: 80)) ?? Data(), as: UTF8.self)
        // Only bash takes its strictness from the session.
        let needsOption = isStrict && start.prefixMatch(of: #/#!.*[ \/](da)?sh\n/#) != nil
        let isText = !start.hasPrefix("#!") && !start.contains("\u{0}")
        let command = !isExecutable || isText ? "bash \(path)" : needsOption ? "sh -e \(path)" : path
        self.init(
            name: script.relativePath, action: .run(command, on: .host), expect: .init(), onFailure: .continue,
            timeout: .seconds(3600))
        isScript = true
    }
}
