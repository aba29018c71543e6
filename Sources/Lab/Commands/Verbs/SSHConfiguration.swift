import ArgumentParser
import LabFile

struct SSHConfiguration: LabVerb {
    static let configuration = CommandConfiguration(
        commandName: "ssh-config", abstract: "Print an SSH configuration for the machines, for ssh, Docker and editors.",
        discussion: """
            lab ssh-config > config; ssh -F config worker-1. In ~/.ssh/config, "Include" lets docker -H ssh://worker-1 and editors \
            find the machines, too. Print the configuration again after you recreate the lab, because the addresses may change.
            """)

    @OptionGroup var options: LabOptions

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [], relay: .sshConfiguration) }

    func run() async throws {
        let workspace = try await options.workspace(lab, for: .looking)
        let running = try await workspace.machines().filter { $0.state == .running }.map(\.name)
        guard !running.isEmpty else {
            throw LabError("no machine of lab \"\(workspace.name)\" is running: \(workspace.command("up"))")
        }
        Terminal.write(try await workspace.sshConfiguration(of: running), to: .output)
    }
}
