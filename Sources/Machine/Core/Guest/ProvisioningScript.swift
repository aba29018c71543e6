import Foundation
import Processes

/// The shell script that configures a booted guest: hostname, login, certificates and engine options.
///
/// The script is self-contained, and can run any number of times. Data is encoded as base64, so that the shell never interprets
/// it.
struct ProvisioningScript: Sendable {
    var hostname: String
    /// The address that other machines reach; nil for a host whose addresses this program does not know.
    var address: String?
    /// The login account and its public key; nil leaves accounts unchanged.
    var login: (user: String, publicKey: String)?
    /// The guest's name server; nil leaves resolv.conf unchanged.
    var nameServer: String?
    var authority: String
    var certificate: String
    var key: String
    var engine: EngineConfiguration
    /// The guest's present files.
    var settings = GuestSettings()
    /// The entries of this program in the present `daemon.json`.
    var formerLists: DaemonFile.Lists = [:]
    /// True replaces the guest's ``DaemonFile/restoreScript``, which may be that of an earlier release.
    var updatesRestoreScript = false

    func text() throws -> String {
        let daemon = try daemonJSON()
        let keys = (try? DaemonFile(settings.daemon).keys) ?? []
        let arguments = settings.hasTLSProxy ? engine.arguments : engine.tlsArguments(daemonKeys: keys)
        let ownLine = "\(address ?? "127.0.1.1") \(hostname)".replacing(".", with: "\\.")
        var lines = [
            login.map { Self.call("add_login", [$0.user, Self.base64($0.publicKey)]) },
            nameServer.map(Self.putResolver),
            Self.call("install_engine", [engine.options.installURL]),
            Self.call("put_certificates", [authority, certificate, key].map(Self.base64)),
            arguments.isEmpty ? nil : Self.call("check_options", [Self.base64(daemon)] + arguments),
            Self.put(0o644, "/etc/hostname", hostname + "\n"), Self.call("hostname", [hostname]),
            Self.call("set_hosts_line", [ownLine, Self.hostsLine(hostname, address: address)]),
        ].compactMap(\.self)
        if settings.hasTLSProxy { lines.append(Self.put(0o644, DaemonFile.copyPath, try engine.listsJSON())) }
        if updatesRestoreScript { lines.append(Self.put(0o755, DaemonFile.restoreScriptPath, DaemonFile.restoreScript)) }
        lines.append("changed=")
        // On other hosts the file belongs to the owner. Without lists of the same name, it stays as it is.
        if settings.hasTLSProxy || settings.daemon != nil { lines.append(Self.put(0o644, DaemonFile.path, daemon)) }
        let dropIn = settings.hasTLSProxy ? engine.localDropIn : engine.tlsDropIn(daemonKeys: keys)
        let unit = [GuestSettings.dropInPath, dropIn.map(Self.base64)].compactMap(\.self)
        return Self.program(lines + [Self.call(settings.hasTLSProxy ? "apply_behind_proxy" : "apply_with_tls", unit)])
    }

    /// The lists that this program has in `daemon.json` afterwards.
    func lists() throws -> DaemonFile.Lists {
        if settings.hasTLSProxy { return engine.lists }
        let keys = try DaemonFile(settings.daemon).keys
        return engine.lists.filter { keys.contains($0.key) }
    }

    private func daemonJSON() throws -> String { try DaemonFile(settings.daemon).replacing(formerLists, with: lists()) }

    /// Returns the functions of `provision.sh`, followed by calls.
    static func program(_ calls: [String]) -> String {
        ([ShellScript(PackageResources.provision_sh).text] + calls).joined(separator: "\n") + "\n"
    }

    /// The content of resolv.conf(5).
    static func resolver(_ nameServer: String) -> String { "nameserver \(nameServer)\noptions timeout:2 attempts:2\n" }

    /// Returns the call that writes resolv.conf(5), with the changes that provisioning has made to it.
    static func putResolver(_ nameServer: String) -> String { call("put_resolver", [nameServer, base64(resolver(nameServer))]) }

    /// The machine's own line in /etc/hosts. `hostname -i` prints the address, and scripts give it to other machines. Without an address, it
    /// is the one that Debian's installer uses.
    static func hostsLine(_ hostname: String, address: String?) -> String {
        let short = hostname.prefix { $0 != "." }
        return "\(address ?? "127.0.1.1") \(hostname)\(short == hostname ? "" : " \(short)")"
    }

    static func put(_ mode: Int, _ path: String, _ content: String) -> String {
        call("put", [String(mode, radix: 8), path, base64(content)])
    }

    private static func call(_ function: String, _ arguments: [String]) -> String { ShellWord.quote(all: [function] + arguments) }

    private static func base64(_ text: String) -> String { Data(text.utf8).base64EncodedString() }
}

/// Quoting for command lines and assignments in systemd units (systemd.service(5), "Command lines").
enum SystemdWord {
    /// Returns the word quoted such that systemd reads back exactly the same text.
    static func quote(_ word: String) -> String {
        let escaped = word.replacingOccurrences(of: "\\", with: "\\\\").replacingOccurrences(of: "\"", with: "\\\"")
            .replacingOccurrences(of: "\n", with: "\\n").replacingOccurrences(of: "%", with: "%%")
            .replacingOccurrences(of: "$", with: "$$")
        let bare = !word.isEmpty && word.utf8.allSatisfy { $0 > 32 && $0 != UInt8(ascii: "'") && $0 != UInt8(ascii: ";") }
        return escaped == word && bare ? word : "\"\(escaped)\""
    }
}
