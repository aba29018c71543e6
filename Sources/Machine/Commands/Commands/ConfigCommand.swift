/// `config`: prints the connection flags for a single `docker` command.
enum ConfigCommand {
    static let verb = Verb(
        "config", usage: "Print the connection config for machine", description: Verb.oneMachine,
        flags: [.bool("swarm", usage: "Display the Swarm config instead of the Docker daemon")], run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let machine = try session.machines.machine(try session.machineName())
        let url = try await session.checkedURL(
            machine, ofSwarm: session.invocation.flags.bool("swarm"), errorPrefix: "Error running connection boilerplate")
        Terminal.raw(ConnectionFlags.text(certificatePath: machine.folder.path, url: url))
        return 0
    }
}
