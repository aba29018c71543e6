import MachineCore
import MachineModel

/// `ssh`: replaces this process with the system's ssh, which keeps its streams, terminal and exit status.
enum SSHCommand {
    static let verb = Verb(
        "ssh", usage: "Log into or run a command on a machine with SSH.", description: "Arguments are [machine-name] [command]",
        passesThrough: true, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let name = try session.names.first ?? session.defaultMachineName()
        let machine = try session.machines.machine(name)
        guard try await machine.state() == .running else {
            try await machine.requireWritableDisk()
            throw MachineError.failed("Error: Cannot run SSH command: Host \"\(name)\" is not running")
        }
        if let network = machine.configuration.driver.network { try await session.machines.verify(network: network) }
        try await SharedFolders(machine).revive()
        try machine.ssh.command(Array(session.names.dropFirst())).replaceProcess()
    }
}
