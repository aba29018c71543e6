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

extension StepResult {
    func masking(_ secrets: Secrets) -> StepResult {
        var result = self
        result.name = secrets.masking(name)
        result.command = secrets.masking(command)
        result.output = secrets.masking(output)
        result.verdict =
            switch verdict {
            case .passed, .skipped: verdict
            case .failed(let mismatches):
                .failed(mismatches.map { Mismatch(expected: secrets.masking($0.expected), actual: secrets.masking($0.actual)) })
            case .error(let reason): .error(secrets.masking(reason))
            }
        return result
    }
}
