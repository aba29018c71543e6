import Foundation

/// A service of `docker compose`, converted to one of a stack.
///
/// Stacks use an older schema: the same thing has another key there, or a number is a text, and some keys are unknown.
struct StackService {
    private(set) var value: ComposeValue
    /// Parts that a swarm cannot have.
    private(set) var remarks: [String] = []
    /// Folders and files of this computer that the service mounts.
    private(set) var mounts: [URL] = []
    private(set) var repeatsPort = false

    init(_ service: ComposeValue) {
        value = .mapping(service.dictionary.filter { $0.value != .null && !["build", "profiles"].contains($0.key) })
        if value.remove("depends_on") {
            remarks.append("a swarm starts all services at once, without waiting for \"depends_on\"")
        }
        convertPorts()
        for pattern in Self.ignored where value.remove(pattern) {
            remarks.append("a swarm ignores \"\(pattern.replacing(".*", with: ""))\"")
        }
        for pattern in Self.withoutEffect { value.remove(pattern) }
        convertResources()
        convertTypes()
        convertEntrypoint()
        removeRepetitions()
        mountCopies()
    }

    /// Keys that `docker stack deploy` refuses, or drops without a word. It names the other keys that it ignores.
    private static let ignored = [
        "annotations", "attach", "blkio_config", "cgroup", "cpu_count", "cpu_percent", "cpu_period", "cpu_quota", "cpu_rt_period",
        "cpu_rt_runtime", "cpu_shares", "cpuset", "deploy.resources.reservations.devices", "develop", "device_cgroup_rules",
        "devices",
        "dns_opt", "gpus", "group_add", "mem_swappiness", "memswap_limit", "models",
        "networks.*.gw_priority",
        "networks.*.interface_name", "networks.*.ipv4_address", "networks.*.ipv6_address", "networks.*.link_local_ips",
        "networks.*.mac_address", "networks.*.priority", "oom_kill_disable", "oom_score_adj", "platform", "ports.*.host_ip",
        "post_start", "pre_start", "pre_stop", "pull_policy", "pull_refresh_after", "runtime", "storage_opt", "tmpfs",
        "use_api_socket",
        "uts", "volume_driver", "volumes.*.bind.recursive", "volumes.*.tmpfs.mode", "volumes.*.volume.labels",
        "volumes_from",
    ]

    /// Keys that it refuses, and that would change nothing in a lab.
    private static let withoutEffect = [
        "ports.*.name", "ports.*.app_protocol", "volumes.*.bind.create_host_path", "volumes.*.bind.selinux",
    ]

    /// Keys that it only accepts with a number or a truth value. Compose accepts texts, too, and variables result in texts.
    private static let literals = [
        "configs.*.mode", "deploy.placement.max_replicas_per_node", "deploy.replicas", "deploy.resources.limits.pids",
        "deploy.restart_policy.max_attempts", "deploy.rollback_config.max_failure_ratio", "deploy.rollback_config.parallelism",
        "deploy.update_config.max_failure_ratio", "deploy.update_config.parallelism", "healthcheck.disable",
        "healthcheck.retries", "init", "ports.*.published", "ports.*.target", "privileged", "read_only",
        "secrets.*.mode",
        "stdin_open", "tty", "ulimits.*", "ulimits.*.*", "volumes.*.read_only", "volumes.*.volume.nocopy",
    ]

    /// Keys that it only accepts with a text. Compose accepts numbers, too.
    private static let texts = [
        "command.*", "deploy.resources.*.cpus", "deploy.resources.*.memory", "entrypoint.*", "logging.options.*", "shm_size",
    ]

    /// The places in `deploy` of keys that Compose also has outside of it.
    static let resources: [String: ArraySlice<String>] = [
        "mem_limit": ["resources", "limits", "memory"], "cpus": ["resources", "limits", "cpus"],
        "pids_limit": ["resources", "limits", "pids"], "mem_reservation": ["resources", "reservations", "memory"],
        "scale": ["replicas"],
    ]

    /// Returns the value of a number, or the bytes of a size.
    static func amount(_ text: String) -> Double? {
        guard let match = text.lowercased().wholeMatch(of: #/([\d.]{1,20}) ?([kmgtp]?)i?b?/#) else { return nil }
        return Double(match.1).map { $0 * Double(1 << ["k": 10, "m": 20, "g": 30, "t": 40, "p": 50][match.2, default: 0]) }
    }

    private mutating func convertResources() {
        for (key, place) in Self.resources {
            guard let amount = value[key] else { continue }
            value[key] = nil
            value[path: ["deploy"] + place] = amount
        }
    }

    private mutating func convertTypes() {
        for pattern in Self.texts { value.update(pattern, \.asText) }
        // Compose reads a mode in quotes as octal.
        for pattern in ["configs.*.mode", "secrets.*.mode"] {
            value.update(pattern) { if case .text(let mode) = $0, !mode.hasPrefix("0") { .text("0\(mode)") } else { $0 } }
        }
        for pattern in Self.literals { value.update(pattern, \.asLiteral) }
        value.update("volumes.*.tmpfs.size") { size in
            size.string.flatMap(Self.amount).flatMap { Int(exactly: $0.rounded()) }.map { .literal("\($0)") } ?? size
        }
        value.update("deploy.restart_policy.condition") { condition in
            ["always": "any", "unless-stopped": "any", "no": "none"][condition.string].map(ComposeValue.text) ?? condition
        }
        // Stacks know no days and weeks.
        for pattern in ["stop_grace_period", "healthcheck.*", "deploy.*.delay", "deploy.*.monitor", "deploy.*.window"] {
            value.update(pattern) { time in
                guard case .text(let text) = time, text.wholeMatch(of: #/([\d.]+[a-z]{1,2})+/#) != nil else { return time }
                return .text(text.replacing(#/([\d.]+)([dw])/#) { "\((Double($0.1) ?? 0) * ($0.2 == "d" ? 24 : 168))h" })
            }
        }
    }

    /// Leaves one entry for each published port, which a swarm opens at all addresses.
    private mutating func convertPorts() {
        var (taken, notes, isRepeated) = (Set<String>(), Set<String>(), false)
        value.update("ports.*") { entry in
            var entry = entry
            let short = entry.string.flatMap(ComposePort.init)
            if let short {
                if short.hasAddress { notes.insert("a swarm ignores \"ports.host_ip\"") }
                entry = .text(short.text)
            } else if let range = entry["published"]?.string, range.isEmpty || range.contains("-") {
                entry["published"] = range.split(separator: "-").first.map { .text(String($0)) }
                if !range.isEmpty { notes.insert("a swarm publishes only the first port of \(range)") }
            }
            guard let published = short?.published ?? entry["published"]?.string, !published.isEmpty else { return entry }
            if taken.insert("\(published)/\(short?.transport ?? entry["protocol"]?.string ?? "tcp")").inserted { return entry }
            notes.insert("port \(published) is published only once")
            isRepeated = true
            return nil
        }
        remarks += notes.sorted()
        repeatsPort = isRepeated
    }

    /// Keeps the image's entry point from running, which a swarm only replaces by another one.
    private mutating func convertEntrypoint() {
        guard value["entrypoint"] == .list([]) || value["entrypoint"] == .text("") else { return }
        (value["entrypoint"], value["command"]) = (value["command"], nil)
        if value["entrypoint"] == nil { remarks.append("a swarm ignores an empty \"entrypoint\" without a \"command\"") }
    }

    /// Keeps the last of equal entries, as Compose does.
    private mutating func removeRepetitions() {
        for key in [
            "cap_add", "cap_drop", "dns", "dns_search", "expose", "extra_hosts", "links", "ports", "security_opt", "volumes",
        ] {
            value.update(key) { list in
                let identities = list.items.map { key == "volumes" ? $0["target"] ?? $0 : $0 }
                return .list(
                    list.items.enumerated().filter { identities.lastIndex(of: identities[$0.offset]) == $0.offset }.map(\.element)
                )
            }
        }
    }

    /// Lets the service mount each machine's copy of the folders and files that come with the Compose file.
    private mutating func mountCopies() {
        let foreign = (value["volumes"]?.items ?? []).filter {
            $0["type"]?.string == "bind" && $0[ComposeLongSyntax.localSource] == nil
        }
        for path in foreign.compactMap({ $0["source"]?.string })
        where path.wholeMatch(of: #/\/|\/(dev|etc|proc|run|sys|var)(\/.*)?/#) == nil {
            remarks.append("\(path) is outside of the project, so it is not copied: each machine mounts its own")
        }
        var sources: [URL] = []
        value.update("volumes.*") { mount in
            var mount = mount
            guard mount.remove(ComposeLongSyntax.localSource), let source = mount["source"]?.string else { return mount }
            sources.append(URL(filePath: source))
            mount["source"] = .text(Stack.mountFolder + source)
            return mount
        }
        mounts = sources
    }
}
