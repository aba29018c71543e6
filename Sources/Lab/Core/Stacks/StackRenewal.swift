import Crypto
import DockerAPI
import Foundation
import LabCompose
import LabFile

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
        let digest = digestOfFiles()
        let former = wasUp ? try await onManager("cat \(Self.digestFile); rm -f \(Self.digestFile)") : ""
        let status = try await StackDeployment(lab, stack: stack, timeout: timeout).run(anew: wasUp && former != digest)
        if status.isComplete { _ = try await onManager("echo \(digest) >\(Self.digestFile)") }
        return status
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

    private func onManager(_ command: String) async throws -> String {
        let manager = lab.topology.managers[0].name
        return try await lab.fleet.run(command, on: manager, input: nil, timeout: .seconds(60), output: { _, _ in }).text.trimmed
    }
}
