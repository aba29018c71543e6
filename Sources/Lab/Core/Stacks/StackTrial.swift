import DockerAPI
import Foundation
import LabCompose
import LabFile
import Processes

/// Deploys a stack, and waits until all services run or have failed.
///
/// The `docker` client is that of the manager: this computer may have none, or one that reads other files.
public struct StackTrial: Sendable {
    public let lab: Workspace
    let stack: Stack
    let timeout: Duration

    /// The label with the name of the stack.
    private static let label = "com.docker.stack.namespace"
    /// The time for which a task has to run, as with `docker service create`.
    private static let probation = Duration.seconds(5)

    /// - Parameter lab: is up.
    public init(_ lab: Workspace, stack: Stack, timeout: Duration) {
        self.lab = lab
        self.stack = stack
        self.timeout = timeout
    }

    /// - Returns: the last state of the services.
    /// - Throws: ``LabError`` if the stack is refused.
    public func run() async throws -> StackStatus {
        for remark in stack.remarks { lab.events(.note(remark)) }
        try await ImageLoad([lab.fleet], events: lab.events).runWhereLocal(stack.images)
        try await StackMounts(lab: lab, sources: stack.mounts).copy()
        for network in stack.externalNetworks {
            // Fails if the swarm has kept it from an earlier trial.
            let created = try await onManager(
                "docker network create --driver overlay --attachable -- \(ShellWord.quote(network))")
            if created.succeeded { lab.events(.note("Created the external network \(network)")) }
        }
        try await deploy()
        return try await wait()
    }

    /// Removes the services of an earlier trial, whose tasks would count for this one, and their configs and secrets, which cannot
    /// change. Volumes and networks stay.
    public func removeEarlier() async throws {
        let removed = try await onManager(
            ShellScript(PackageResources.remove_stack_sh).text(with: ["\(Self.label)=\(stack.name)"]))
        guard removed.succeeded else {
            throw LabError(
                "cannot remove the earlier stack: \(removed.errorText.trimmed)\nStart anew after \(lab.command("down"))")
        }
    }

    /// Returns the last lines that a task has printed; none if its machine does not answer.
    public func output(ofTask task: String) async -> [String] {
        let logs = try? await onManager("timeout 20 docker service logs --raw --tail 5 -- \(ShellWord.quote(task)) 2>&1")
        guard let logs, logs.succeeded else { return [] }
        return logs.text.nonEmptyLines.suffix(5).map { String($0.prefix(300)) }
    }

    private var manager: String { lab.topology.managers[0].name }

    private func onManager(_ script: String) async throws -> CommandResult {
        try await lab.fleet.run("sh", on: manager, input: Data(script.utf8), timeout: .seconds(300), output: { _, _ in })
    }

    private func deploy() async throws {
        let files = stack.attachments.merging(["stack.yaml": Data(try stack.text().utf8)]) { $1 }
        let arguments = [stack.name] + files.flatMap { [$0, $1.base64EncodedString()] }
        let deployed = try await onManager(ShellScript(PackageResources.deploy_stack_sh).text(with: arguments))
        guard deployed.succeeded else {
            let hint = "\nIf something is missing in the new swarm: keep the swarm with --keep, create it there, and try again"
            throw LabError(
                "the stack is refused: \(deployed.errorText.trimmed)" + (deployed.errorText.contains("not found") ? hint : ""))
        }
        for line in deployed.errorText.nonEmptyLines {
            // The client logs some warnings with their time and level.
            lab.events(.note(line.firstMatch(of: #/ msg="(.*)"$/#).map { String($0.1) } ?? line))
        }
    }

    private func wait() async throws -> StackStatus {
        let deadline = SuspendingClock.now + timeout
        let swarm = try await lab.fleet.swarm(of: manager)
        var starts: [String: SuspendingClock.Instant] = [:]
        var (failedChecks, shown) = (0, "")
        while true {
            let services = try await swarm.services().filter { $0.spec.labels?[Self.label] == stack.name }
            let (tasks, now) = (try await swarm.tasks(), SuspendingClock.now)
            for task in tasks where task.status.state == "running" && starts[task.id] == nil { starts[task.id] = now }
            let status = StackStatus(services: services, tasks: tasks, new: Set(starts.filter { now - $1 < Self.probation }.keys))
            // The swarm needs a moment to create and to replace tasks.
            failedChecks = status.hasFailed ? failedChecks + 1 : 0
            if status.isComplete || failedChecks == 6 || now >= deadline { return status }
            let progress = status.services.map { "\($0.name) \($0.running)/\($0.wanted)" }.joined(separator: ", ")
            if progress != shown { lab.events(.note("Services: \(progress)")) }
            shown = progress
            try await Task.sleep(for: .milliseconds(500))
        }
    }
}
