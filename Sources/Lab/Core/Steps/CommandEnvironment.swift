import Foundation
import LabFile

/// The variables and files with which the command of `lab run -- COMMAND` reaches its lab.
struct CommandEnvironment {
    let lab: Workspace
    let run: CommandRun
    /// The end of the steps.
    let position: ScenarioProgress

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
        variables.merge(try await Self.logins(to: lab, in: lab.store.runFolder(lab.name))) { $1 }
        return variables.merging([
            "LAB": lab.name, CommandRun.variable: run.id, "LAB_MACHINES": machines.map(\.name).joined(separator: " "),
        ]) { $1 }
    }

    /// Writes the files with which ssh and Ansible reach the machines, and returns the variables that name them.
    static func logins(to lab: Workspace, in folder: URL) async throws -> [String: String] {
        let running = try await lab.machines().filter { $0.state == .running }.map(\.name)
        return [
            "LAB_SSH_CONFIG": try write(await lab.sshConfiguration(of: running), to: folder.appending(path: "ssh-config")),
            "ANSIBLE_INVENTORY": try write(await AnsibleInventory(of: lab).text, to: folder.appending(path: "inventory.yaml")),
        ]
    }

    static func addressVariable(of machine: String) -> String {
        "LAB_ADDRESS_" + machine.uppercased().map { $0.isLetter || $0.isNumber ? $0 : "_" }
    }

    private static func write(_ text: String, to file: URL) throws -> String {
        try Data(text.utf8).write(to: file)
        return file.path
    }
}
