import Foundation
import LabFile
import MachineHost

/// Runs one step of the set-up, and determines its inputs meanwhile.
struct SetupRunner: Sendable {
    let lab: Workspace
    let planner: Planner

    /// - Parameter number: starts at 1.
    /// - Throws: ``LabError`` if the step fails.
    func run(_ number: Int, after previous: StepRecord) async throws -> StepRecord {
        let setup = lab.topology.setup[number - 1]
        let label = "setup \(number)/\(lab.topology.setup.count)"
        let name = setup.step.name(masking: lab.secrets(among: lab.values(at: nil)))
        let start = Instant.now
        lab.events(.machine(label, name))
        let inputs = try await planner.inputs(of: setup, after: previous)
        let before = try await inputs.key(builds: true)
        var record = StepRecord(key: before, session: previous.session)
        var observation: FileAccessMonitor.Observation?
        do {
            if case .run(_, on: .host) = setup.step.action {
                observation = try await FileAccessMonitor(project: planner.project).observe {
                    try await execute(setup, number: number, updating: &record)
                }
            } else {
                try await execute(setup, number: number, updating: &record)
            }
        } catch {
            lab.events(.machineFailed(label, name))
            throw error
        }
        lab.events(.machineDone(label, "\(name) (\(start.elapsed.brief))"))
        record.observed = observation?.files
        record.key = try await inputs.key(builds: false, observed: record.observed)
        let edits = record.key.restricted(to: before).changes(since: before)
        let edited = edits.isEmpty ? nil : "\(edits.changePhrase) while it ran"
        record.key.obstacle = before.obstacle ?? record.key.obstacle ?? edited ?? observation?.gap
        return record
    }

    private func execute(_ setup: SetupStep, number: Int, updating record: inout StepRecord) async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "lab-setup-\(UUID().uuidString)")
        try MachineStore.makeFolder(folder)
        defer { try? FileManager.default.removeItem(at: folder) }
        let logins = setup.step.place == .host ? try await CommandEnvironment.logins(to: lab, in: folder) : [:]
        let session = try HostSession(of: lab, content: record.session, adding: logins)
        let runner = StepRunner(lab: lab, session: session, deadline: nil)
        var values = lab.values(at: nil)
        for part in setup.parts {
            let since = Date()
            let result = try await runner.run(part, number: number, values: &values)
            guard result.hasFailed else { continue }
            var secrets = lab.secrets(among: values)
            secrets.add(in: await lab.services())
            let shown = result.masking(secrets, of: part)
            let lines =
                ["step \(number) of the set-up has failed (\(shown.place(in: lab.file))): \(shown.name)"] + shown.reasons
                + shown.outputExcerpt().nonEmptyLines.map { "| \($0)" }
                + [await Refusals(of: lab, since: since).note].compactMap(\.self)
            throw LabError(lines.joined(separator: "\n").printable)
        }
        record.captured = runner.captured(values)
        record.session = session.content ?? ""
    }
}
