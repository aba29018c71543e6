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

    init(_ service: ComposeValue) {
        value = .mapping(service.dictionary.filter { $0.value != .null && !["build", "profiles"].contains($0.key) })
        if value.remove("depends_on") {
            remarks.append("a swarm starts all services at once, without waiting for \"depends_on\"")
        }
        for pattern in Self.ignored where value.remove(pattern) {
            remarks.append("a swarm ignores \"\(pattern.replacing(".*", with: ""))\"")
        }
        for pattern in Self.withoutEffect { value.remove(pattern) }
        convertResources()
        convertTypes()
        mountCopies()
    }

    /// Keys that `docker stack deploy` refuses, or drops without a word. It names the other keys that it ignores.
    private static let ignored = [
        "annotations", "attach", "blkio_config", "cgroup", "cpu_count", "cpu_percent", "cpu_period", "cpu_quota", "cpu_rt_period",
        "cpu_rt_runtime", "cpu_shares", "cpuset", "deploy.resources.reservations.devices", "develop", "device_cgroup_rules",
        "devices",
        "dns_opt", "gpus", "group_add", "mem_swappiness", "memswap_limit", "models", "networks.*.driver_opts",
        "networks.*.gw_priority",
        "networks.*.interface_name", "networks.*.ipv4_address", "networks.*.ipv6_address", "networks.*.link_local_ips",
        "networks.*.mac_address", "networks.*.priority", "oom_kill_disable", "oom_score_adj", "platform", "ports.*.host_ip",
        "post_start", "pre_start", "pre_stop", "pull_policy", "pull_refresh_after", "runtime", "storage_opt", "tmpfs",
        "use_api_socket",
        "uts", "volume_driver", "volumes.*.bind.recursive", "volumes.*.tmpfs.mode", "volumes.*.volume.labels",
        "volumes.*.volume.subpath", "volumes_from",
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
        "healthcheck.retries", "init", "ports.*.published", "ports.*.target", "privileged", "read_only", "secrets.*.mode",
        "stdin_open", "tty", "ulimits.*", "ulimits.*.*", "volumes.*.read_only", "volumes.*.volume.nocopy",
    ]

    private mutating func convertResources() {
        let places: [String: ArraySlice<String>] = [
            "mem_limit": ["resources", "limits", "memory"], "cpus": ["resources", "limits", "cpus"],
            "pids_limit": ["resources", "limits", "pids"], "mem_reservation": ["resources", "reservations", "memory"],
            "scale": ["replicas"],
        ]
        for (key, place) in places {
            guard let amount = value[key] else { continue }
            value[key] = nil
            value[path: ["deploy"] + place] = amount
        }
    }

    private mutating func convertTypes() {
        for pattern in ["deploy.resources.*.cpus", "deploy.resources.*.memory", "user", "command.*", "entrypoint.*"] {
            value.update(pattern, \.asText)
        }
        for pattern in Self.literals { value.update(pattern, \.asLiteral) }
        value.update("volumes.*.tmpfs.size") { size in
            guard let match = size.string?.lowercased().wholeMatch(of: #/(\d{1,9}) ?([kmg]?)i?b?/#), let number = Int(match.1)
            else {
                return size
            }
            return .literal("\(number << ["k": 10, "m": 20, "g": 30][match.2, default: 0])")
        }
    }

    /// Lets the service mount each machine's copy of the folders and files that come with the Compose file.
    private mutating func mountCopies() {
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
