import Foundation
import LabCompose
import LabFile
import Processes

/// Deploys a stack with the images built on the host, and waits until all services run or have failed.
///
/// Each deployment closes the lab's network first. The `docker` client is that of a manager: the host may have none, or one that reads other files.
public struct StackDeployment: Sendable {
    private let lab: Workspace
    private let stack: Stack
    private let timeout: Duration

    /// - Parameter lab: is up.
    public init(_ lab: Workspace, stack: Stack, timeout: Duration) {
        (self.lab, self.stack, self.timeout) = (lab, stack, timeout)
    }

    /// - Parameter anew: removes an earlier deployment first, with its configs and secrets, which cannot change. Volumes and networks
    ///   stay. Otherwise the services are updated.
    /// - Returns: the last state of the services.
    /// - Throws: ``LabError`` if the stack is refused.
    public func run(anew: Bool = false) async throws -> StackStatus {
        let manager = try await lab.answeringManager(within: .seconds(60))
        if anew { try await removeEarlier(on: manager) }
        return try await start(prepare(on: manager), on: manager, anew: anew)
    }

    /// Submits a prepared stack, and waits for its services.
    func start(_ prepared: Stack, on manager: String, anew: Bool) async throws -> StackStatus {
        try await submit(prepared, on: manager, anew: anew)
        var wait = ServiceWait(lab, for: .stack(stack.name), timeout: timeout)
        wait.secrets = stack.secrets
        var status = try await wait.run()
        status.productionAdvice = prepared.productionAdvice
        return status
    }

    /// Builds and loads the host's images, and says what a swarm ignores.
    ///
    /// - Returns: the stack with these builds, for ``submit(_:on:anew:prunes:)``.
    package func prepare(on manager: String) async throws -> Stack {
        // The host fetches the images of a closed lab.
        try await NetworkClosure(lab).isolate()
        var stack = try await ImageBuild(events: lab.events).run(stack)
        if stack.dependsOnClient, let version = try await run("docker --version", on: manager).text.firstMatch(of: #/\d{1,4}/#) {
            stack.clientVersion = Int(version.0) ?? stack.clientVersion
        }
        for remark in stack.remarks { lab.events(.note(remark)) }
        if let refusal = try await refusalOfOriginal(on: manager) { stack.original.obstacles.insert(refusal, at: 0) }
        try await lab.checkFileServers(of: stack)
        let local = try await ImageLoad(lab).loadWhereLocal(stack.images, for: lab.name)
        let fetched = try await PublishedImages(lab: lab).fetch(stack.images.filter { local[$0] == nil })
        stack.replaceImages(with: local.merging(fetched) { own, _ in own })
        return stack
    }

    /// Gives a prepared stack and its mounted files to the swarm, without waiting for its services.
    ///
    /// - Parameter prunes: removes the services that the stack no longer has.
    package func submit(_ stack: Stack, on manager: String, anew: Bool, prunes: Bool = false) async throws {
        try await NetworkClosure(lab).isolate()
        try await StackMounts(lab: lab, sources: stack.mounts).copy(anew: anew)
        for network in stack.externalNetworks {
            // Fails if the swarm has it already.
            let created = try await run(
                "docker network create --driver overlay --attachable -- \(ShellWord.quote(network))", on: manager)
            if created.succeeded { lab.events(.note("Created the external network \(network)")) }
        }
        try await deploy(stack, on: manager, prunes: prunes)
    }

    /// Removes the services, configs and secrets of the stack.
    package func removeEarlier(on manager: String) async throws {
        let script = ShellScript(PackageResources.remove_stack_sh).text(with: ["\(ServiceWait.stackLabel)=\(stack.name)"])
        let removed = try await run(script, on: manager)
        guard removed.succeeded else {
            throw LabError(
                "cannot remove the earlier stack: \(removed.errorText.trimmed)\nStart anew after \(lab.command("down"))")
        }
    }

    /// Returns the reason for which the manager's client refuses the user's own files.
    private func refusalOfOriginal(on manager: String) async throws -> String? {
        let variables = stack.original.variables.map { "\($0)=\($1)\u{0}" }.joined()
        let arguments = ([variables] + stack.original.texts).map { Data($0.utf8).base64EncodedString() }
        let checked = try await run(ShellScript(PackageResources.check_stack_sh).text(with: arguments), on: manager)
        // The manager does not have the files of `env_file`, which the client reads after its checks.
        guard !checked.succeeded, DockerFailure(checked.errorText) != .fileNotFound else { return nil }
        return checked.errorText.nonEmptyLines.last
    }

    private func deploy(_ stack: Stack, on manager: String, prunes: Bool) async throws {
        let files = stack.attachments.merging(["stack.yaml": Data(try stack.text().utf8)]) { $1 }
        let arguments = [stack.name, "\(prunes)"] + files.flatMap { [$0, $1.base64EncodedString()] }
        let deployed = try await run(ShellScript(PackageResources.deploy_stack_sh).text(with: arguments), on: manager)
        guard deployed.succeeded else {
            let hint =
                "Give an external secret with --secret NAME=FILE, and a config with --config NAME=FILE. "
                + "If something else is missing in the new swarm: keep the swarm with --keep, create it there, and try again"
            let isHelpful = lab.isTemporary && DockerFailure(deployed.errorText) == .objectNotFound
            let reason = stack.secrets.masking(deployed.errorText.trimmed)
            throw LabError("the stack is refused: \(reason)", advice: isHelpful ? hint : nil)
        }
        for line in deployed.errorText.nonEmptyLines {
            // The client logs some warnings with their time and level.
            lab.events(.note(line.firstMatch(of: #/ msg="(.*)"$/#).map { String($0.1) } ?? line))
        }
    }

    private func run(_ script: String, on manager: String) async throws -> CommandResult {
        try await lab.fleet.shells.run("bash", on: manager, input: Data(script.utf8), timeout: .seconds(300), output: { _, _ in })
    }
}

extension Stack {
    /// Reads Compose files for a swarm. Stacks often name the manager on which they are deployed, as `HOSTNAME`.
    public init(_ files: [URL], name: String? = nil, environment: [String: String], manager: String?) throws {
        var environment = environment
        environment["HOSTNAME"] = manager ?? environment["HOSTNAME"]
        try self.init(files, name: name, environment: environment)
    }
}

extension Workspace {
    /// Reads the Compose files of a step.
    func stack(_ files: [String], name: String?, environment: [String: String]) throws -> Stack {
        try Stack(
            files.map(file.deletingLastPathComponent().resolving), name: name, environment: environment,
            manager: topology.managers.first?.name)
    }
}
