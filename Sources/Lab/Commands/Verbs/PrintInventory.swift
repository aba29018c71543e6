import ArgumentParser
import LabCore
import LabFile

struct PrintInventory: LabVerb {
    static let configuration = CommandConfiguration(
        commandName: "inventory", abstract: "Print the machines as an Ansible inventory, with the groups managers and workers.",
        discussion: """
            lab inventory > inventory.yaml; ansible -i inventory.yaml all -m ping. Testinfra reads the inventory, too. Print it again \
            after you recreate the lab, because the addresses may change.
            """)

    @OptionGroup var options: LabOptions

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .output) }

    func run() async throws {
        let workspace = try await options.workspace(lab)
        let machines = try await LabSnapshot.capture(workspace).machines.filter { $0.machine?.state == .running }
        guard !machines.isEmpty else {
            throw LabError("no machine of lab \"\(workspace.name)\" is running: \(workspace.command("up"))")
        }
        var inventory = AnsibleInventory()
        for machine in machines {
            inventory.add(
                machine.name, role: machine.node?.role ?? machine.role,
                try await workspace.fleet.sshConfiguration(of: machine.name))
        }
        Terminal.write(inventory.text, to: .output)
    }
}
