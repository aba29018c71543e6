/// `env`: prints the lines that point a Docker client at a machine, or that unset them.
enum EnvCommand {
    static let verb = Verb(
        "env", usage: "Display the commands to set up the environment for the Docker client", description: Verb.oneMachine,
        flags: [
            .bool("swarm", usage: "Display the Swarm config instead of the Docker daemon"),
            .string("shell", usage: "Shell to write for: \(Shell.namesForHelp); default is $SHELL"),
            .bool("unset, u", usage: "Unset variables instead of setting them"),
            .bool("no-proxy", usage: "Add the machine's address to the NO_PROXY variable"),
        ], run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let flags = session.invocation.flags
        let shell = try Shell.choose(flag: flags.string("shell"), environment: session.environment)
        let script = EnvironmentScript(shell: shell, arguments: session.words)
        let proxy = flags.bool("no-proxy") ? NoProxy(environment: session.environment) : nil
        if flags.bool("unset") {
            guard session.names.isEmpty else {
                throw UsageError(message: "Error: Expected no machine name when the -u flag is present")
            }
            Terminal.raw(script.unset(noProxy: proxy))
            return 0
        }
        let machine = try session.machines.machine(try session.machineName())
        let url = try await session.checkedURL(
            machine, ofSwarm: flags.bool("swarm"), errorPrefix: "Error checking TLS connection")
        Terminal.raw(
            script.set(
                name: machine.name, url: url, certificatePath: machine.folder.path,
                noProxy: proxy?.adding(try await machine.address())))
        // A comment, in case both streams are evaluated.
        if let notice = machine.certificateNotice { Terminal.error("# \(notice)") }
        return 0
    }
}
