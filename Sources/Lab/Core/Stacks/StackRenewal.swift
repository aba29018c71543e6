import Crypto
import DockerAPI
import Foundation
import LabCompose
import LabFile
import Processes

/// Deploys a stack on a swarm that stays up, and restarts only the services that have changed since the last time.
///
/// A swarm cannot change a config or a secret, and does not notice new files in a mount. So after a change of these, and after a
/// deployment that has failed, all services start anew.
struct StackRenewal {
    let lab: Workspace
    let stack: Stack
    let timeout: Duration

    /// The file on the first manager that has the digest of the last complete deployment.
    private static let digestFile = "/var/tmp/lab-try.digest"

    /// - Parameter wasUp: false for a new swarm.
    func run(wasUp: Bool) async throws -> StackStatus {
        let manager = lab.topology.managers[0].name
        let digest = digestOfFiles()
        let former = wasUp ? try await run("cat \(Self.digestFile); rm -f \(Self.digestFile)", on: manager) : ""
        let deployment = StackDeployment(lab, stack: stack, timeout: timeout)
        let status: StackStatus
        if former == digest {
            let prepared = try await deployment.prepare(on: manager)
            try await clearWay(for: prepared, on: manager)
            status = try await deployment.start(prepared, on: manager, anew: false)
        } else {
            status = try await deployment.run(anew: wasUp)
        }
        if status.isComplete { _ = try await run("echo \(digest) >\(Self.digestFile)", on: manager) }
        return status
    }

    /// Removes the services that have finished, whose next end would count as a failed update. Ends the replicas of an outdated image
    /// at once instead of one after the other; their service keeps its address, which proxies may have cached.
    private func clearWay(for prepared: Stack, on manager: String) async throws {
        let sample = try await SwarmState(from: lab.fleet.engines.swarm(of: manager))
        var commands: [String] = []
        for (name, wanted) in prepared.services {
            let fullName = "\(stack.name)_\(name)"
            guard let service = sample.services.first(where: { $0.spec.name == fullName }) else { continue }
            let running = sample.tasks.count { $0.serviceID == service.id && $0.status.state == "running" }
            let digest = wanted["image"]?.string?.drop { $0 != "@" } ?? ""
            let isOutdated = service.spec.taskTemplate.container?.image?.hasSuffix(digest) == false
            if running == 0 {
                commands.append("docker service rm \(ShellWord.quote(fullName))")
            } else if running > 1, isOutdated, service.spec.mode?.replicated != nil {
                commands.append("docker service scale --detach \(ShellWord.quote(fullName))=0")
            }
        }
        if !commands.isEmpty { _ = try await run(commands.joined(separator: "; "), on: manager) }
    }

    /// Returns a digest of the parts of the stack that an update does not bring to its services.
    private func digestOfFiles() -> String {
        var hash = SHA256()
        for (name, content) in stack.attachments.sorted(by: { $0.key < $1.key }) {
            hash.update(data: Data("\(name) \(SHA256.hash(data: content).hexadecimal)\n".utf8))
        }
        for mount in stack.mounts {
            // The copy of the mounts reports a file that cannot be read.
            let content = (try? SourceTree(mount, without: mount).digest) ?? ""
            hash.update(data: Data("\(mount.path) \(content)\n".utf8))
        }
        for (name, service) in stack.services {
            hash.update(data: Data("\(name) \(service[at: "deploy.mode"]?.string ?? "")\n".utf8))
        }
        return hash.finalize().hexadecimal
    }

    private func run(_ command: String, on manager: String) async throws -> String {
        try await lab.fleet.shells.run(command, on: manager, input: nil, timeout: .seconds(60), output: { _, _ in }).text.trimmed
    }
}
