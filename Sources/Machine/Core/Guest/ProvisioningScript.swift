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

    func text() throws -> String {
        var lines = ["set -eu", "umask 022", Self.putFunction]
        lines += loginLines
        if let nameServer {
            lines.append(Self.put(0o644, "/etc/resolv.conf", Self.resolver(nameServer)))
        }
        let daemon = try daemonJSON()
        lines += preparingLines
        lines += checkingLines(daemon)
        lines += hostnameLines
        if settings.hasTLSProxy { lines.append(Self.put(0o644, DaemonFile.copyPath, try engine.daemonJSON())) }
        lines += engineLines(daemon)
        return lines.joined(separator: "\n") + "\n"
    }

    /// The lists that this program has in `daemon.json` afterwards.
    func lists() throws -> DaemonFile.Lists {
        if settings.hasTLSProxy { return engine.lists }
        let keys = try DaemonFile(settings.daemon).keys
        return engine.lists.filter { keys.contains($0.key) }
    }

    private func daemonJSON() throws -> String { try DaemonFile(settings.daemon).replacing(formerLists, with: lists()) }

    /// `put MODE PATH BASE64` writes a file atomically, and sets `changed` if its content is new.
    static let putFunction = """
        changed=
        put() {
            printf %s "$3" | base64 -d > "$2.new"
            chmod "$1" "$2.new"
            if cmp -s "$2.new" "$2"; then rm "$2.new"; else mv -f "$2.new" "$2"; changed=1; fi
        }
        """

    /// The content of resolv.conf(5).
    static func resolver(_ nameServer: String) -> String { "nameserver \(nameServer)\noptions timeout:2 attempts:2\n" }

    /// The machine's own line in /etc/hosts. `hostname -i` prints the address, and scripts give it to other machines. Without an address, it
    /// is the one that Debian's installer uses.
    static func hostsLine(_ hostname: String, address: String?) -> String {
        let short = hostname.prefix { $0 != "." }
        return "\(address ?? "127.0.1.1") \(hostname)\(short == hostname ? "" : " \(short)")"
    }

    private var hostnameLines: [String] {
        let own = "\(address ?? "127.0.1.1") \(hostname)".replacing(".", with: "\\.")
        return [
            Self.put(0o644, "/etc/hostname", hostname + "\n"),
            "hostname \(ShellWord.quote(hostname))",
            "sed -i -E '/^127\\.0\\.1\\.1[[:space:]]/d; /^\(own)( |$)/d' /etc/hosts",
            "echo \(ShellWord.quote(Self.hostsLine(hostname, address: address))) >> /etc/hosts",
        ]
    }

    private var loginLines: [String] {
        guard let login else { return [] }
        let user = ShellWord.quote(login.user)
        return [
            "home=$(getent passwd \(user) | cut -d: -f6)",
            "install -d -m 700 -o \(user) -g \(user) \"$home/.ssh\"",
            Self.put(0o600, "\"$home/.ssh/authorized_keys\"", login.publicKey),
            "chown \(user):\(user) \"$home/.ssh/authorized_keys\"",
            "[ -s /etc/ssh/ssh_host_ed25519_key ] || "
                + "ssh-keygen -q -t ed25519 -N '' -C '' -f /etc/ssh/ssh_host_ed25519_key",
        ]
    }

    /// Installs an engine if there is none, and its certificates.
    private var preparingLines: [String] {
        [
            """
            if ! command -v dockerd >/dev/null 2>&1; then
                url=\(ShellWord.quote(engine.options.installURL))
                [ -n "$url" ] || { echo 'there is no Docker Engine on this host' >&2; exit 1; }
                curl -fsSL "$url" | sh >&2
            fi
            install -d -m 755 /etc/docker /etc/systemd/system/docker.service.d
            changed=
            """,
            Self.put(0o644, "/etc/docker/ca.pem", authority),
            Self.put(0o644, "/etc/docker/server.pem", certificate),
            Self.put(0o600, "/etc/docker/server-key.pem", key),
            "certified=$changed",
        ]
    }

    /// Lets the engine check its options before anything changes. Engines before version 23 cannot.
    private func checkingLines(_ daemon: String) -> [String] {
        let arguments =
            settings.hasTLSProxy
            ? engine.arguments : engine.tlsArguments(daemonKeys: (try? DaemonFile(settings.daemon).keys) ?? [])
        guard !arguments.isEmpty else { return [] }
        return [
            """
            printf %s \(Self.base64(daemon)) | base64 -d > /run/machine-daemon.json
            if ! reason=$(dockerd --validate --config-file /run/machine-daemon.json \(arguments.map(ShellWord.quote).joined(separator: " ")) 2>&1); then
                case $reason in
                    *'flag: --validate'*) ;;
                    *) printf '%s\\n' "$reason" | sed 's|/run/machine-daemon.json|\(DaemonFile.path)|g' >&2; exit 1 ;;
                esac
            fi
            rm /run/machine-daemon.json
            """
        ]
    }

    private func engineLines(_ daemon: String) -> [String] {
        var lines = [
            """
            changed=
            drop=\(GuestSettings.dropInPath)
            # put_unit BASE64: writes the unit's drop-in with the path of dockerd.
            put_unit() {
                put 644 $drop "$(printf %s "$1" | base64 -d | sed "s|@DOCKERD@|$(command -v dockerd)|" | base64)"
            }
            """
        ]
        if settings.hasTLSProxy {
            lines += [
                Self.put(0o644, DaemonFile.path, daemon),
                "reread=$changed changed= units='docker.service docker.socket docker-tls.socket'",
                engine.localDropIn.map { "put_unit \(Self.base64($0))" } ?? "if [ -e $drop ]; then rm $drop; changed=1; fi",
                """
                if [ -n "$certified" ] && systemctl is-active -q docker-tls.service; then systemctl restart docker-tls.service; fi
                if [ -n "$reread" ] && [ -z "$changed" ]; then systemctl kill -s HUP --kill-whom=main docker.service 2>/dev/null || :; fi
                """,
            ]
        } else {
            let keys = (try? DaemonFile(settings.daemon).keys) ?? []
            // The file belongs to the host's owner. Without lists of the same name, it stays as it is.
            if settings.daemon != nil { lines.append(Self.put(0o644, DaemonFile.path, daemon)) }
            lines += [
                "units=docker.service", "put_unit \(Self.base64(engine.tlsDropIn(daemonKeys: keys)))",
                "changed=$changed$certified",
            ]
        }
        lines.append(
            """
            if [ -n "$changed" ]; then
                systemctl daemon-reload
                # Stops it in any state: an engine that is starting has the former options.
                systemctl stop docker.service
            fi
            # systemd refuses a unit that was started several times within a minute.
            systemctl reset-failed $units 2>/dev/null || :
            systemctl is-enabled -q ${units##* } >/dev/null 2>&1 || SYSTEMCTL_SKIP_SYSV=1 systemctl enable -q $units 2>/dev/null
            systemctl start --no-block $units
            """)
        return lines
    }

    /// - Parameter path: a shell word, quoted by the caller if necessary.
    static func put(_ mode: Int, _ path: String, _ content: String) -> String {
        "put \(String(mode, radix: 8)) \(path) \(base64(content))"
    }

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
