import Foundation
import LabFile
import Processes

extension StepRunner {
    /// Runs commands as if they were typed into root's shells, which stay open from one step to the next.
    ///
    /// Lessons show errors on purpose, so a failed command is only reported. The last status is that of the step.
    func type(_ commands: [TypedCommand], _ step: Step, _ attempt: inout Attempt) async throws {
        attempt.command = commands.map(\.text).joined(separator: "\n")
        for command in commands {
            guard case .machine(let name) = command.place else { continue }
            var result = CommandResult(status: 124)
            do {
                result = try await fleet.run(
                    Self.shell, on: name, input: Data(command.text.utf8), timeout: timeout(of: step), output: { _, _ in })
            } catch is CommandTimedOut {}
            attempt.outcome.append(
                Outcome(
                    stdout: result.text, stderr: result.errorText,
                    output: "\(name)# \(command.text)\n\(result.text)\(result.errorText)"))
            if result.status != 0, step.exercise != nil {
                let reason = result.errorText.nonEmptyLines.last ?? result.text.nonEmptyLines.last ?? ""
                events(.note("\(name)# \(command.text): status \(result.status) \(reason)"))
            }
            if command == commands.last { attempt.outcome.statuses = [result.status] }
        }
    }

    /// Reads a command from its standard input.
    private static let shell =
        "sudo -n -H sh -c 'cat >/run/lab-command; cd; LAB_STATE=/run/lab-state LAB_COMMAND=/run/lab-command exec bash -c \"$1\" </dev/null' "
        + "sh " + ShellWord.quote(HostSession.wrapper)
}
