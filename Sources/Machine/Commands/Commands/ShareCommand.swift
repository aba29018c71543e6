import MachineCore

/// `share`: the process that serves a machine's shared folders.
enum ShareCommand {
    static let verb = Verb(
        "share", usage: "Serve the shared folders of a machine in the foreground, as start does in the background",
        description: Verb.oneMachine, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        // Provisioning scripts need the folders before the machine is complete.
        let staged = session.names.first.flatMap(session.machines.stagedMachine)
        try await SharedFolders(staged ?? session.machines.machine(session.machineName())).serve()
        return 0
    }
}
