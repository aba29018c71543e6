import Foundation
import GoTemplate

/// `inspect`: prints a machine's configuration.
enum InspectCommand {
    static let verb = Verb(
        "inspect", usage: "Inspect information about a machine", description: Verb.oneMachine,
        flags: [.string("format, f", usage: "Format the output using the given go template.")], run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let machine = try session.machines.machine(try session.machineName())
        let file = try JSONDecoder().decode(Value.self, from: Data(contentsOf: machine.folder.appending(path: "config.json")))
        try show(InspectOutput.adding(file, to: try Value(encoding: machine.configuration)), session)
        return 0
    }

    /// Prints a value as JSON, or with the template given by `--format`.
    static func show(_ value: Value, _ session: Session) throws {
        let template = session.invocation.flags.string("format")
        Terminal.raw(
            template.isEmpty ? InspectOutput.json(value) : try InspectOutput.formatted(value, template: template))
    }
}
