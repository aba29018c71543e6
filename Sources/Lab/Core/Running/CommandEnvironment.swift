import Foundation
import LabFile

/// The variables and files with which the command of `lab run -- COMMAND` reaches its lab.
struct CommandEnvironment {
    let lab: Workspace
    let run: CommandRun
    /// The end of the steps.
    let position: Checkpoint.Progress

    /// Writes the files, and returns the whole environment.
    func variables() async throws -> [String: String] {
        let own = ProcessInfo.processInfo.environment
        var variables = try await HostSession.forTests(of: lab, content: position.session).variables(with: lab.fleet)
        // The command runs in the user's folder, and not in the shell of the steps.
        for name in ["PWD", "OLDPWD", "SHELL", "SHLVL", "_"] { variables[name] = own[name] }
        variables.merge(lab.values(at: position).filter(\.value.fitsEnvironment)) { exported, _ in exported }
        let machines = try await lab.machines()
        for machine in machines {
            variables[Self.addressVariable(of: machine.name)] = machine.address ?? machine.reservedAddress
        }
        let running = machines.filter { $0.state == .running }.map(\.name)
        return variables.merging([
            "LAB": lab.name, CommandRun.variable: run.id,
            "LAB_MACHINES": machines.map(\.name).joined(separator: " "),
            "LAB_SSH_CONFIG": try write(await lab.sshConfiguration(of: running), to: "ssh-config"),
            "ANSIBLE_INVENTORY": try write(await AnsibleInventory(of: lab).text, to: "inventory.yaml"),
        ]) { $1 }
    }

    static func addressVariable(of machine: String) -> String {
        "LAB_ADDRESS_" + machine.uppercased().map { $0.isLetter || $0.isNumber ? $0 : "_" }
    }

    private func write(_ text: String, to name: String) throws -> String {
        let file = lab.store.runFolder(lab.name).appending(path: name)
        try Data(text.utf8).write(to: file)
        return file.path
    }
}
