import Basics
import Foundation
import LabFile
import MachineHost
import Processes

/// Writes what the machines of a lab know: their journals, the swarm, and a picture.
struct ClusterEvidence: Sendable {
    let lab: Workspace
    /// Time limit for each machine.
    let timeout: Duration
    private var secrets: Secrets

    /// - Parameter timeout: nil for a limit that suits the machines. Emulated ones may need half a minute for a login and a command.
    init(lab: Workspace, timeout: Duration? = nil, secrets: Secrets = Secrets()) {
        self.lab = lab
        self.secrets = secrets
        self.timeout = timeout ?? lab.capabilities.timeout(native: .seconds(20), emulated: .seconds(60))
    }

    /// Writes `MACHINE.log`, `swarm.txt`, `services/SERVICE.log` and `cluster.svg`, and `MACHINE.console` for cloud images.
    ///
    /// - Parameter since: the beginning of the journals.
    /// - Returns: one line for each machine that did not answer.
    /// - Throws: an error if a file cannot be written, or `CancellationError`.
    func write(to folder: URL, since: Date) async throws -> [String] {
        var evidence = self
        evidence.secrets.add(in: await lab.services())
        return try await evidence.writeAll(to: folder, since: since)
    }

    private func save(_ text: String, as file: URL) throws {
        try Data(text.utf8).write(to: file, options: .atomic)
    }

    private func writeAll(to folder: URL, since: Date) async throws -> [String] {
        let lab = lab
        let machines = try await withTimeout(timeout) { try await lab.machines() }
        let silent = try await withThrowingTaskGroup(of: String?.self) { group in
            for name in lab.topology.machines.map(\.name) {
                let machine = machines.first { $0.name == name }
                group.addTask { try await writeJournal(of: machine, name, to: folder, since: since) }
            }
            group.addTask {
                try save(await swarm(machines, folder), as: folder.appending(path: "swarm.txt"))
                return nil
            }
            group.addTask {
                guard let observed = try? await withTimeout(timeout, { try await SwarmState.capture(lab) }) else { return nil }
                try Data(SVGGraph(observed).document.utf8).write(to: folder.appending(path: "cluster.svg"), options: .atomic)
                return nil
            }
            return try await group.reduce(into: [String]()) { lines, line in if let line { lines.append(line) } }
        }
        try Task.checkCancellation()
        return silent.sorted()
    }

    /// Returns the reason if the machine does not answer.
    private func writeJournal(of machine: FleetMachine?, _ name: String, to folder: URL, since: Date) async throws -> String? {
        // In a cloud image, the user's own set-up is under test. It may also have locked this program out.
        let isSystem = lab.systemMachines.contains(name)
        if isSystem, let console = await lab.fleet.shells.consoleTail(of: name) {
            try save(secrets.masking(console) + "\n", as: folder.appending(path: "\(name).console"))
        }
        // Limits a journal that a service floods.
        let command =
            "sudo journalctl --no-pager --output=short-iso --since=@\(Int(since.timeIntervalSince1970)) "
            + (isSystem ? "" : "--unit=docker --unit=swarmd ") + "| tail --bytes=20M"
        let (text, reason): (String, String?)
        do {
            text = try await output(of: command, on: machine)
            reason = nil
        } catch {
            try Task.checkCancellation()
            text = secrets.masking(message: "\(error)\n")
            reason = "\(name): \(error)"
        }
        try save(text, as: folder.appending(path: "\(name).log"))
        return reason
    }

    /// Returns nodes, services, and tasks with their full errors and the last lines of failed ones, as the first available manager
    /// reports them. Writes the logs of the services.
    private func swarm(_ machines: [FleetMachine], _ folder: URL) async -> String {
        // Does not wait for the others, because the tasks change meanwhile.
        let search = await ManagerSearch(among: machines) { machine in
            let result = try await run("docker node ls", on: machine)
            guard result.succeeded else { throw LabError(secrets.masking(result.errorText.trimmed)) }
        }
        guard let manager = search.manager else {
            if !lab.hasEngines { return "The lab has no swarm.\n" }
            return "No manager answers:\n" + search.problems.map { "    \($0)\n" }.joined()
        }
        let commands = [
            "docker node ls", "docker service ls", "docker service ls --quiet | xargs -r docker service ps --no-trunc",
        ]
        let script = commands.map { "echo '$ \($0)'; \($0) 2>&1; echo" }.joined(separator: "; ")
        do {
            let headings = commands.map { "$ \($0)" }
            let lines = try await run(script, on: manager).text.components(separatedBy: "\n")
            let tables = lines.map { headings.contains($0) ? $0 : secrets.masking($0) }.joined(separator: "\n")
            async let failures = try? output(of: ShellScript(PackageResources.failed_tasks_sh).text, on: manager)
            try? await writeServiceLogs(of: manager, to: folder.appending(path: "services"))
            return tables + (await failures ?? "")
        } catch { return "\(manager.name): \(secrets.masking(message: "\(error)"))\n" }
    }

    private func writeServiceLogs(of manager: FleetMachine, to folder: URL) async throws {
        let names = try await run("docker service ls --format '{{.Name}}' | head -n 200", on: manager).text.nonEmptyLines.prefix(
            200)
        try await forEachConcurrently(Array(names), limit: 6) { name in
            guard let log = try? await serviceLog(name, on: manager) else { return }
            try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
            try save(secrets.masking(log.text), as: folder.appending(path: "\(ArtifactFolder.fileName(name)).log"))
        }
    }

    private func serviceLog(_ name: String, on manager: FleetMachine, attempts: Int = 4) async throws -> CommandResult {
        // Docker waits for nodes that are down.
        let command = "timeout 10 docker service logs --timestamps --tail 5000 -- \(ShellWord.quote(name)) 2>&1 | tail --bytes=5M"
        let log = try await run(command, on: manager)
        // The client looks up the task of each line, and stops if a crashing service has just lost that task from its history.
        guard attempts > 1, log.text.nonEmptyLines.last?.contains(/task \w{25} not found$/) == true else { return log }
        return try await serviceLog(name, on: manager, attempts: attempts - 1)
    }

    private func output(of command: String, on machine: FleetMachine?) async throws -> String {
        secrets.masking(try await run(command, on: machine).text)
    }

    private func run(_ command: String, on machine: FleetMachine?) async throws -> CommandResult {
        guard let machine else { throw LabError("the machine does not exist") }
        guard machine.state == .running else { throw LabError("the machine is \(machine.stateName)") }
        let fleet = lab.fleet
        do {
            return try await withTimeout(timeout) { [timeout] in
                try await fleet.shells.run(command, on: machine.name, input: nil, timeout: timeout) { _, _ in }
            }
        } catch is CommandTimedOut {
            throw LabError("the machine did not answer within \(timeout.brief)")
        }
    }
}
