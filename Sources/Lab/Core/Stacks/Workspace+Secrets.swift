import DockerAPI
import Foundation
import LabCompose
import LabFile

extension Workspace {
    /// Returns the secrets that the files of the lab and this program's environment reveal.
    ///
    /// - Parameter values: the lab's constants and captured values.
    func secrets(among values: [String: String] = [:]) -> Secrets {
        var secrets = Secrets.ofThisProcess
        secrets.add(among: topology.variables.merging(values) { $1 })
        for case .deploy(let files, let name) in topology.allSteps.map(\.action) {
            if let stack = try? stack(files, name: name, environment: ProcessInfo.processInfo.environment) {
                secrets.add(stack.secrets)
            }
        }
        for folder in [file.deletingLastPathComponent(), .currentDirectory()] {
            secrets.add(among: EnvironmentFile.variables(in: folder))
        }
        secrets.remove(containedIn: [name] + topology.machines.map(\.name))
        return secrets
    }
}

extension Secrets {
    /// Adds the secrets in the environments of services, however they were deployed.
    mutating func add(in services: [SwarmService]) {
        add(amongAssignments: services.flatMap { $0.spec.taskTemplate.container?.environment ?? [] })
        remove(containedIn: services.flatMap { [$0.spec.name, $0.spec.taskTemplate.container?.image] }.compactMap(\.self))
    }
}

extension Step {
    /// Returns the name for reports. A name that repeats the command is masked like it, and a title keeps its ordinary words.
    func name(masking secrets: Secrets) -> String {
        let isCommand =
            switch action {
            case .run(let command, _): command.contains(name) && !isScript
            // The command of `lab run -- COMMAND` has no line in the lab file.
            case .check: line == 0
            default: false
            }
        return (isCommand ? secrets : secrets.distinctive).masking(name)
    }
}

extension StepResult {
    /// Returns the result that all reports of a run are made from.
    func masking(_ secrets: Secrets, of step: Step) -> StepResult {
        var result = self
        result.name = step.name(masking: secrets)
        result.command = secrets.masking(command)
        result.output = secrets.masking(output)
        result.verdict = verdict.masking(secrets)
        return result
    }
}

extension StepResult.Verdict {
    package func masking(_ secrets: Secrets) -> StepResult.Verdict {
        switch self {
        case .passed: .passed
        case .skipped(let reason): .skipped(secrets.distinctive.masking(reason))
        case .error(let reason): .error(secrets.masking(message: reason))
        case .failed(let mismatches):
            .failed(
                mismatches.map {
                    Mismatch(expected: secrets.masking(message: $0.expected), actual: secrets.masking(message: $0.actual))
                })
        }
    }
}
