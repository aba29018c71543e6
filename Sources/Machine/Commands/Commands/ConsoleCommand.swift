/// `console`: attaches to a machine's serial console; Ctrl-] detaches.
enum ConsoleCommand {
    static let verb = Verb(
        "console", usage: "Attach to the serial console of a machine", description: Verb.oneMachine, run: run)

    static func run(_ session: Session) async throws -> Int32 {
        try await session.machines.machine(try session.machineName()).consoleCommand().replaceProcess()
    }
}
