import LabCompose
import LabFile

extension SurvivalOptions {
    /// Returns the secrets of a stack, of its former release, and of the probes' queries and headers.
    package func secrets(of stack: Stack) -> Secrets {
        var secrets = stack.secrets
        if let former { secrets.add(former.stack.secrets) }
        secrets.add(
            amongAssignments: probes.flatMap { $0.path.drop { $0 != "?" }.dropFirst().split(separator: "&").map(String.init) })
        secrets.add(among: Dictionary(headers.map { ($0.name, $0.value) }) { $1 })
        return secrets
    }
}

extension SurvivalReport {
    /// The command line, without the secrets in the queries of its probes.
    var command: String {
        let secrets = options.secrets(of: stack)
        return options.commandLine.replacing(#/\?\S+/#) { secrets.masking(String($0.output)) }
    }

    /// The secrets that each formatter masks in each value. The ordinary ones are masked where the trials capture text.
    var distinctiveSecrets: Secrets { options.secrets(of: stack).distinctive }
}
