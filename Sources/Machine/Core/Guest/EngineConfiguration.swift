import Foundation
import MachineModel

/// The engine options of a machine, divided between `daemon.json` and the engine's command line. The engine refuses to start if an option
/// is at both places.
struct EngineConfiguration: Sendable {
    /// The driver's name. Becomes the label `provider`.
    var provider: String
    var options: EngineOptions
    /// A registry mirror in addition to those of the options.
    var mirror: String?
    /// The machine's private network, which no proxy reaches.
    var network: MachineSubnet?
    /// The port of an engine that serves TLS itself.
    var port = 2376
    /// The `daemon.json` of the machine's ``CustomLayer``.
    var provisioned: String?
    /// True lists ``mirror`` as an insecure registry, without which `docker build` expects TLS there.
    var isMirrorInsecure = false

    /// Docker's default, which any list replaces from 29.10 on. Ours must not, but the user's own does, as in production.
    private static let defaultInsecureRegistries = ["127.0.0.0/8", "::1/128"]

    /// The lists for `daemon.json`, which the engine reads again on SIGHUP.
    var lists: DaemonFile.Lists {
        var mirrors = options.registryMirrors + values(of: "registry-mirror")
        var insecure = options.insecureRegistries + values(of: "insecure-registry")
        if let mirror { mirrors.append(mirror) }
        if let mirror, isMirrorInsecure {
            let hasOwnList = !insecure.isEmpty || (try? DaemonFile(provisioned))?.keys.contains("insecure-registries") == true
            insecure.append(String(mirror.trimmingPrefix("http://")))
            insecure += RegistryAddresses.all.map { "\($0)/32" }
            if !hasOwnList { insecure += Self.defaultInsecureRegistries }
        }
        let lists: DaemonFile.Lists = [
            "labels": ["provider=\(provider)"] + options.labels + values(of: "label"),
            "insecure-registries": insecure, "registry-mirrors": mirrors,
        ]
        return lists.filter { !$0.value.isEmpty }
    }

    /// `daemon.json` for a new machine.
    func daemonJSON() throws -> String { try DaemonFile(provisioned).replacing([:], with: lists) }

    /// The file at ``DaemonFile/copyPath``.
    func listsJSON() throws -> String { try DaemonFile(nil).replacing([:], with: lists) }

    /// The arguments for each key of ``lists``.
    private static let listFlags = [
        "labels": "label", "insecure-registries": "insecure-registry", "registry-mirrors": "registry-mirror",
    ]

    /// The systemd drop-in for an engine behind a TLS proxy; nil if the unit needs no change.
    ///
    /// The variables contain the host's own options, and those of boot2docker's file `profile` (images/node). systemd finds the
    /// program, which Docker's own packages have in another folder.
    var localDropIn: String? {
        guard !arguments.isEmpty || !environment.isEmpty else { return nil }
        return dropIn("dockerd $DOCKER_OPTS $EXTRA_ARGS ", ["-H", "fd://"] + arguments)
    }

    /// The systemd drop-in for an engine that serves TLS itself.
    ///
    /// - Parameter daemonKeys: the keys in the host's `daemon.json`. Their lists are extended there.
    func tlsDropIn(daemonKeys: Set<String> = []) -> String { dropIn("@DOCKERD@ ", tlsArguments(daemonKeys: daemonKeys)) }

    /// docker.socket keeps the local socket (`-H fd://`).
    func tlsArguments(daemonKeys: Set<String>) -> [String] {
        var words = [
            "-H", "fd://", "-H", "tcp://0.0.0.0:\(port)", "--tlsverify",
            "--tlscacert", "/etc/docker/ca.pem", "--tlscert", "/etc/docker/server.pem",
            "--tlskey", "/etc/docker/server-key.pem",
        ]
        for (key, values) in lists.sorted(by: { $0.key > $1.key }) where !daemonKeys.contains(key) {
            guard let flag = Self.listFlags[key] else { continue }
            for value in values { words += ["--\(flag)", value] }
        }
        return words + arguments
    }

    /// The drop-in for a machine whose engine has not started yet; nil if the unit needs no change.
    var localDropInFile: GuestFile? {
        localDropIn.map { GuestFile(GuestSettings.dropInPath, $0) }
    }

    /// True if an engine that runs without options must restart to apply these.
    var needsRestart: Bool { localDropIn != nil }

    /// The arguments for options that are not in ``lists``.
    var arguments: [String] {
        var words: [String] = []
        if !options.storageDriver.isEmpty {
            words = [
                "--storage-driver", ["overlay", "aufs"].contains(options.storageDriver) ? "overlay2" : options.storageDriver,
            ]
        }
        for flag in flags where !Self.listFlags.values.contains(flag.name) && !EngineOptions.obsoleteFlags.contains(flag.name) {
            guard let value = flag.value else {
                words.append("--\(flag.name)")
                continue
            }
            words.append("--\(flag.name)=\(flag.name == "no-proxy" ? excluding(value) : value)")
        }
        return words
    }

    private var flags: [(name: String, value: String?)] { options.arbitraryFlags.map(EngineOptions.parse) }

    private func values(of flag: String) -> [String] { flags.compactMap { $0.name == flag ? $0.value : nil } }

    /// The daemon's variables. Proxies do not reach the lab's registry or other machines.
    private var environment: [String] {
        var variables = options.environment
        let proxies: Set = ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"]
        guard
            variables.contains(where: { proxies.contains($0.prefix { $0 != "=" }.uppercased()) })
                || flags.contains(where: { $0.name == "http-proxy" || $0.name == "https-proxy" })
        else { return variables }
        // The engine reads the second name only if the first one has no value.
        for name in ["NO_PROXY=", "no_proxy="] {
            guard let index = variables.lastIndex(where: { $0.hasPrefix(name) && $0 != name }) else { continue }
            variables[index] = name + excluding(String(variables[index].dropFirst(name.count)))
            return variables
        }
        return network == nil ? variables : variables + ["NO_PROXY=\(excluding(""))"]
    }

    /// Adds the machine's network to a list of hosts that are reached without a proxy.
    private func excluding(_ hosts: String) -> String {
        [hosts, network?.block.description ?? ""].filter { !$0.isEmpty }.joined(separator: ",")
    }

    /// The guest replaces `@DOCKERD@` by the program's path.
    private func dropIn(_ program: String, _ words: [String]) -> String {
        var text = "[Service]\nExecStart=\nExecStart=\(program)"
        text += words.map(SystemdWord.quote).joined(separator: " ") + "\n"
        for variable in environment { text += "Environment=\(SystemdWord.quote(variable))\n" }
        return text
    }
}

extension EngineOptions {
    /// Options of engines at the time of classic Swarm. Present engines do not start with them.
    public static let obsoleteFlags: Set = ["cluster-store", "cluster-advertise", "cluster-store-opt"]

    /// Splits an option of `--engine-opt`: `mtu=1400`, `mtu 1400`, `--mtu=1400` or `debug`.
    public static func parse(_ option: String) -> (name: String, value: String?) {
        let text = option.drop { $0 == "-" || $0 == " " }
        guard let end = text.firstIndex(where: { $0 == "=" || $0 == " " }) else { return (String(text), nil) }
        let value = text[text.index(after: end)...]
        return (String(text[..<end]), String(text[end] == " " ? value.drop { $0 == " " } : value))
    }
}
