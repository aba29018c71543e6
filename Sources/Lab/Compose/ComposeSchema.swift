/// The keys of the Compose Specification, for files in ``ComposeLongSyntax``. Parts that a swarm ignores are only checked in outline.
enum ComposeSchema {
    private typealias Keys = [String: ComposeShape]

    static let project = ComposeShape.keys([
        "version": .scalar, "name": .text, "models": .anything, "services": .named(service), "networks": objects(network),
        "volumes": objects(volume), "secrets": objects(data), "configs": objects(data),
    ])

    private static let texts = ComposeShape.list(.text)
    private static let command = ComposeShape.either([.text, texts, .null])
    private static let assignments = ComposeShape.named(.either([.scalar, .null]))

    private static func all(_ shape: ComposeShape, _ keys: String) -> Keys {
        Dictionary(uniqueKeysWithValues: keys.split(whereSeparator: \.isWhitespace).map { (String($0), shape) })
    }

    private static func keys(_ groups: Keys..., required: [String] = []) -> ComposeShape {
        .keys(groups.reduce(into: [:]) { $0.merge($1) { $1 } }, required: required)
    }

    private static func objects(_ shape: ComposeShape) -> ComposeShape { .either([.named(.either([shape, .null])), .null]) }

    // MARK: Services

    private static let service = keys(
        all(
            .text,
            """
            cgroup cgroup_parent container_name cpuset domainname hostname image ipc isolation mac_address network_mode platform \
            pull_policy pull_refresh_after restart runtime stop_signal user userns_mode uts working_dir
            """),
        all(
            texts,
            """
            cap_add cap_drop device_cgroup_rules dns dns_opt dns_search external_links extra_hosts links profiles security_opt \
            volumes_from
            """), all(.truth, "attach init oom_kill_disable privileged read_only stdin_open tty use_api_socket"),
        all(.number, "cpu_count cpu_percent cpu_period cpu_quota cpu_shares cpus mem_swappiness oom_score_adj pids_limit"),
        all(.size, "mem_limit mem_reservation memswap_limit shm_size"), all(.scalar, "cpu_rt_period cpu_rt_runtime"),
        all(.anything, "annotations blkio_config develop gpus models provider storage_opt"),
        all(.list(.anything), "devices post_start pre_start pre_stop"), all(.list(.scalar), "expose group_add"),
        all(assignments, "environment labels sysctls"), all(command, "command entrypoint"),
        all(.list(.either([.text, reference])), "configs secrets"), all(.list(variableFile), "env_file label_file"),
        [
            "build": .either([.text, build]), "credential_spec": keys(all(.text, "config file registry")),
            "depends_on": .named(.either([dependency, .null])), "deploy": .either([deploy, .null]), "healthcheck": healthCheck,
            "logging": .keys(["driver": .text, "options": assignments]), "networks": .named(.either([attachment, .null])),
            "pid": .either([.text, .null]), "ports": .list(.either([.port, port])), "scale": .count,
            "stop_grace_period": .duration,
            "tmpfs": .either([.text, texts]), "volumes": .list(.either([.text, mount])),
            "ulimits": .named(.either([.number, keys(all(.number, "soft hard"), required: ["soft", "hard"])])),
        ])

    private static let build = keys(
        all(
            .anything,
            """
            additional_contexts args cache_from cache_to context dockerfile dockerfile_inline entitlements extra_hosts isolation labels \
            network no_cache no_cache_filter platforms privileged provenance pull sbom secrets shm_size ssh tags target ulimits
            """))
    private static let reference = keys(all(.text, "source target uid gid"), ["mode": .number])
    private static let variableFile = keys(all(.text, "path format"), ["required": .truth])
    private static let dependency = keys(
        all(.truth, "restart required"),
        ["condition": .choice(["service_started", "service_healthy", "service_completed_successfully"])], required: ["condition"])
    private static let healthCheck = keys(
        all(.duration, "interval timeout start_period start_interval"),
        ["disable": .truth, "retries": .count, "test": .either([.text, texts])])
    private static let attachment = keys(
        all(.text, "interface_name ipv4_address ipv6_address mac_address"), all(texts, "aliases link_local_ips"),
        all(.number, "priority gw_priority"), ["driver_opts": .named(.scalar)])
    private static let port = keys(
        all(.text, "name host_ip protocol app_protocol"),
        ["target": .count, "published": .either([.port, .choice([""])]), "mode": .choice(["ingress", "host"])],
        required: ["target"])
    private static let mount = keys(
        all(.text, "source target consistency"),
        [
            "type": .choice(["bind", "volume", "tmpfs", "cluster", "npipe", "image"]), "read_only": .truth, "image": .anything,
            "bind": keys(all(.text, "propagation recursive selinux"), ["create_host_path": .truth]),
            "volume": .keys(["labels": .anything, "nocopy": .truth, "subpath": .text]),
            "tmpfs": .keys(["size": .size, "mode": .number]),
        ], required: ["type", "target"])

    private static let deploy = ComposeShape.keys([
        "mode": .choice(["replicated", "global", "replicated-job", "global-job"]), "endpoint_mode": .choice(["vip", "dnsrr"]),
        "replicas": .count, "labels": assignments, "update_config": update, "rollback_config": update,
        "restart_policy": keys(all(.duration, "delay window"), ["condition": .text, "max_attempts": .count]),
        "placement": .keys([
            "constraints": texts, "preferences": .list(.keys(["spread": .text])), "max_replicas_per_node": .count,
        ]),
        "resources": .keys([
            "limits": .keys(["cpus": .number, "memory": .size, "pids": .number]),
            "reservations": keys(all(.list(.anything), "generic_resources devices"), ["cpus": .number, "memory": .size]),
        ]),
    ])
    private static let update = keys(
        all(.duration, "delay monitor"),
        [
            "parallelism": .count, "max_failure_ratio": .number, "order": .choice(["start-first", "stop-first"]),
            "failure_action": .choice(["continue", "pause", "rollback"]),
        ])

    // MARK: Other objects

    private static let object: Keys = [
        "name": .text, "labels": assignments, "external": .either([.truth, .keys(["name": .text])]),
    ]
    private static let volume = keys(object, ["driver": .text, "driver_opts": .named(.scalar)])
    private static let network = keys(
        object, all(.truth, "internal enable_ipv4 enable_ipv6 attachable"),
        [
            "driver": .text, "driver_opts": .named(.scalar),
            "ipam": .keys([
                "driver": .text, "options": .anything,
                "config": .list(keys(all(.text, "subnet ip_range gateway"), ["aux_addresses": .anything])),
            ]),
        ])
    private static let data = keys(
        object, all(.text, "content driver environment file template_driver"), ["driver_opts": .named(.scalar)])
}
