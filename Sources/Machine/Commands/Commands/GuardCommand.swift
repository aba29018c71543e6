import MachineCore

/// `guard`: the process that accompanies a closed network.
enum GuardCommand {
    static let verb = Verb(
        "guard", usage: "Guard a closed network in the foreground, as its lab does in the background", argumentsUsage: "NETWORK",
        run: run)

    static func run(_ session: Session) async throws -> Int32 {
        guard session.names.count == 1, let network = session.names.first else {
            throw UsageError(output: session.invocation.help, message: "Error: Expected the name of a network as an argument")
        }
        try await session.machines.guardNetwork(network) { Terminal.out($0) }
        return 0
    }
}
