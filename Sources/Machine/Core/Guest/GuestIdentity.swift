import DockerAPI
import Foundation

/// Everything that distinguishes a machine from its template or image.
///
/// The host generates all unique values, because every fork starts with the template's random number generator.
struct GuestIdentity: Sendable {
    var hostname: String
    /// The domain's UUID, which the firmware reports after a boot.
    var uuid: String
    var mac: String
    /// Includes the prefix length: `192.168.99.100/24`.
    var address: String
    /// The login account and its public key.
    var login: (user: String, publicKey: String)
    var hostKey: SSHHostKey
    var nameServer: String?
    var authority: String
    var certificate: String
    var key: String
    var engine: EngineConfiguration

    /// An SSH host key in ssh-keygen's format.
    struct SSHHostKey: Sendable {
        var privateKey: String
        var publicKey: String
    }

    /// Keys, certificates and settings.
    var files: [GuestFile] {
        get throws {
            var files = [
                GuestFile("/etc/ssh/ssh_host_ed25519_key", hostKey.privateKey, mode: 0o600),
                GuestFile("/etc/ssh/ssh_host_ed25519_key.pub", hostKey.publicKey),
                GuestFile("/home/\(login.user)/.ssh/authorized_keys", login.publicKey, mode: 0o600, owner: login.user),
                GuestFile("/etc/docker/ca.pem", authority),
                GuestFile("/etc/docker/server.pem", certificate),
                GuestFile("/etc/docker/server-key.pem", key, mode: 0o600),
                GuestFile(DaemonFile.path, try engine.daemonJSON()),
                GuestFile(DaemonFile.copyPath, try engine.listsJSON()),
            ]
            if let nameServer { files.append(GuestFile("/etc/resolv.conf", ProvisioningScript.resolver(nameServer))) }
            return files
        }
    }

    /// The machine's own line in /etc/hosts.
    var hostsLine: String { ProvisioningScript.hostsLine(hostname, address: String(address.prefix { $0 != "/" })) }

    /// The machine ID that systemd derives from the firmware's UUID at the first boot of a VM (machine-id(5)).
    var machineID: String { uuid.replacingOccurrences(of: "-", with: "").lowercased() }

    /// The text for a fork's `/usr/lib/swarmlab/apply-identity` (images/node).
    ///
    /// - Parameter now: the new time of the guest's clock. Call this method immediately before sending the text.
    func forkText(now: Date = Date(), using random: inout some RandomNumberGenerator) throws -> String {
        let seconds = now.timeIntervalSince1970
        let nanoseconds = Int((seconds - seconds.rounded(.down)) * 1_000_000_000)
        var lines = [
            "time \(Int(seconds)).\(String(format: "%09d", nanoseconds))",
            "seed \(RandomSeed.make(using: &random))",
            "hostname \(hostname)",
            "machine-id \(machineID)",
            "uuid \(uuid)",
            "mac \(mac)",
            "address \(address)",
            "engine \(UUID().uuidString.lowercased())",
        ]
        lines += try files.map { file in
            "file \(String(file.mode, radix: 8)) \(file.owner) \(file.path) \(file.content.utf8.hexadecimal)"
        }
        return lines.joined(separator: "\n") + "\n"
    }
}

/// A file that the host writes into a guest.
struct GuestFile: Sendable, Equatable {
    var path: String
    var content: String
    var mode: Int
    var owner: String

    init(_ path: String, _ content: String, mode: Int = 0o644, owner: String = "root") {
        self.path = path
        self.content = content
        self.mode = mode
        self.owner = owner
    }
}
