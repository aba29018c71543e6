import Basics
import Foundation
import LabFile
import MachineCore
import MachineHost
import Processes

/// Lets the machines of a lab log in to each other with `ssh NAME`.
///
/// All machines have the lab's own key, which opens nothing else. Host keys are not checked, because machines are recreated under the
/// same names.
package struct PeerLogins: Sendable {
    let lab: Workspace

    package init(_ lab: Workspace) { self.lab = lab }

    /// Configures the running machines if any of them is new or has other settings. A failure is only reported, because the next
    /// `lab up` tries again.
    package func update() async throws {
        do {
            try await configure()
        } catch is CancellationError {
            throw CancellationError()
        } catch {
            try Task.checkCancellation()
            lab.events(.note("The machines cannot log in to each other yet: \(error). \(lab.command("up")) tries again"))
        }
    }

    /// Configures machines that a checkpoint has returned to an older state.
    func update(after checkpoint: Snapshot) async throws {
        guard var key = try lab.store.load(lab.name)?.logins, key.date > checkpoint.created else { return }
        key.machines = []
        try lab.record(.loginsChanged(key))
        try await update()
    }

    private func configure() async throws {
        guard let state = try lab.store.load(lab.name) else { return }
        let machines = try await lab.machines().filter { $0.state == .running }
        let names = lab.topology.machines.map(\.name)
        let ids = Set(machines.map { $0.id ?? $0.name })
        var record: LoginKey
        if let known = state.logins {
            guard !ids.isSubset(of: known.machines) || !known.names.isSuperset(of: names) else { return }
            record = known
        } else {
            guard machines.count > 1 else { return }
            record = try await Self.makeKey()
        }
        let settings = Self.settings(
            names: names, addresses: machines.compactMap(\.address) + machines.flatMap(\.furtherAddresses))
        // The key has to outlast a power failure. A light machine would flush the whole host.
        let flush = lab.capabilities.hasOwnKernel ? "\nsync\n" : ""
        let fleet = lab.fleet
        let script = Data((Self.script(record, settings) + flush).utf8)
        try await forEachConcurrently(machines, limit: 8) { machine in
            let result = try await fleet.shells.run(
                "sudo -n sh -s", on: machine.name, input: script, timeout: .seconds(120), output: { _, _ in })
            guard result.succeeded else { throw LabError("\(machine.name): \(result.errorText.trimmed.quoted())") }
        }
        record.names = Set(names)
        record.machines = ids
        record.date = Date()
        // The lab may have gone down in the meantime.
        guard try lab.store.load(lab.name) != nil else { return }
        try lab.record(.loginsChanged(record))
    }

    private static func makeKey() async throws -> LoginKey {
        let folder = FileManager.default.temporaryDirectory.appending(path: "lab-key-\(UUID().uuidString)")
        try FileManager.default.createDirectory(
            at: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        defer { try? FileManager.default.removeItem(at: folder) }
        let file = folder.appending(path: "key")
        try await SSHClient.makeKey(at: file.path)
        return LoginKey(
            privateKey: try String(contentsOf: file, encoding: .utf8),
            publicKey: try String(contentsOf: file.appendingPathExtension("pub"), encoding: .utf8))
    }

    /// The client settings (ssh_config(5)).
    static func settings(names: [String], addresses: [String]) -> String {
        // Unlike the name server, ssh distinguishes upper and lower case.
        let hosts = names + names.map { $0.lowercased() }.filter { !names.contains($0) } + addresses.sorted()
        return """
            # The machines of this lab. "lab up" writes this file.
            Host \(hosts.joined(separator: " "))
                User docker
                IdentityFile \(keyPath)
                IdentityFile ~/.ssh/id_ed25519
                IdentityFile ~/.ssh/id_rsa
                StrictHostKeyChecking no
                UserKnownHostsFile /dev/null
                LogLevel ERROR

            """
    }

    private static let keyPath = "/etc/ssh/lab_key"

    private static func script(_ record: LoginKey, _ settings: String) -> String {
        let files = [record.privateKey, record.publicKey, settings].map { Data($0.utf8).base64EncodedString() }
        return ShellScript(PackageResources.peer_logins_sh).text(with: [keyPath] + files)
    }
}
