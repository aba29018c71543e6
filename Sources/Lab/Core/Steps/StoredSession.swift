import Foundation

/// Opens the shell sessions in checkpoints and lessons of former releases, which saved the user's whole environment.
enum StoredSession {
    /// Returns a session without the variables that lead to a server outside of the lab.
    static func migrated(_ content: String, of lab: Workspace) -> String {
        guard !content.hasPrefix("# changes\n") else { return content }
        let hasChosenMachine = lab.topology.machines.contains { machine in
            content.contains("declare -x DOCKER_CERT_PATH=\"\(lab.store.machines.folder(of: machine.name).path)\"\n")
        }
        let dropped = LabEnvironment.otherTargets + (hasChosenMachine ? [] : LabEnvironment.engineVariables)
        return content.split(separator: "\n", omittingEmptySubsequences: false)
            .filter { line in !dropped.contains { line.hasPrefix("declare -x \($0)=") } }.joined(separator: "\n")
    }
}
