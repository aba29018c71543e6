import Foundation
import LabFile
import Processes

extension StepRunner {
    /// Runs commands as if they were typed into root's shells, which stay open from one step to the next.
    ///
    /// Lessons show errors on purpose, so a failed command is only reported. The last status is that of the step.
    func type(_ commands: [TypedCommand], _ step: Step, _ fill: Fill, _ attempt: inout Attempt) async throws {
        let texts = try commands.map { try fill($0.text) }
        attempt.command = texts.joined(separator: "\n")
        for (command, text) in zip(commands, texts) {
            guard case .machine(let name) = command.place else { continue }
            var result = CommandResult(status: 124)
            do {
                result = try await fleet.shells.run(
                    Self.shell(for: command), on: name, input: Data(text.utf8), timeout: timeout(of: step), output: { _, _ in })
            } catch is CommandTimedOut {}
            attempt.outcome.append(
                Outcome(
                    stdout: result.text, stderr: result.errorText, output: "\(name)# \(text)\n\(result.text)\(result.errorText)"))
            attempt.outcome.statuses = [result.status]
            guard result.status != 0, step.exercise != nil else { continue }
            if result.status == Self.stillRunning, let patience = command.patience {
                events(.note("\(name)# \(text): still runs after \(patience.brief)"))
            } else {
                let reason = result.errorText.nonEmptyLines.last ?? result.text.nonEmptyLines.last ?? ""
                events(.note("\(name)# \(text): status \(result.status) \(reason)"))
                attempt.failedCommands += 1
            }
        }
    }

    /// The status of `type.sh` for a command that it leaves running.
    private static let stillRunning: Int32 = 199

    /// Returns a command that reads another one from its standard input.
    private static func shell(for command: TypedCommand) -> String {
        let arguments = [
            command.isSecondShell ? "-2" : "", command.interrupts ? "interrupt" : "",
            "\(Int((command.patience?.seconds ?? 0) * 10))",
            HostSession.wrapper,
        ]
        return ShellWord.quote(
            all: ["sudo", "-n", "-H", "bash", "-c", ShellScript(PackageResources.type_sh).text, "bash"] + arguments)
    }
}
