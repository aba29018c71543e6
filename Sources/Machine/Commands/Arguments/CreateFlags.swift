import GoFlags
import MachineModel

/// The flags of `create` that do not depend on the driver.
enum CreateFlags {
    static let shared: [Flag] = [driver] + engine + swarm + customization + ours

    static let driver = Flag.string(
        "driver, d", default: DriverKind.defaultName, env: "MACHINE_DRIVER", usage: "Driver to create machine with.")

    static let engine: [Flag] = [
        .string(
            "engine-install-url", default: CreateRequest.defaultInstallURL, env: "MACHINE_DOCKER_INSTALL_URL",
            usage: "Install script for hosts without Docker"),
        .strings("engine-opt", usage: "Engine option (flag=value)"),
        .strings("engine-insecure-registry", usage: "Registry to use without TLS"),
        .strings("engine-registry-mirror", env: "ENGINE_REGISTRY_MIRROR", usage: "Registry mirror"),
        .strings("engine-label", usage: "Engine label (key=value)"),
        .string("engine-storage-driver", usage: "Engine storage driver"),
        .strings("engine-env", usage: "Engine environment variable (KEY=value)"),
        .strings("tls-san", usage: "Additional name or address for the machine's certificate"),
    ]

    /// Classic Swarm, which `docker swarm` replaces.
    static let swarm: [Flag] = [
        .bool("swarm", usage: "Configure Machine to join a Swarm cluster"),
        .string(
            "swarm-image", default: "swarm:latest", env: "MACHINE_SWARM_IMAGE", usage: "Specify Docker image to use for Swarm"),
        .bool("swarm-master", usage: "Configure Machine to be a Swarm master"),
        .string("swarm-discovery", usage: "Discovery service to use with Swarm"),
        .string("swarm-strategy", default: "spread", usage: "Define a default scheduling strategy for Swarm"),
        .strings("swarm-opt", usage: "Define arbitrary flags for Swarm master"),
        .strings("swarm-join-opt", usage: "Define arbitrary flags for Swarm join"),
        .string("swarm-host", default: "tcp://0.0.0.0:3376", usage: "ip/socket to listen on for Swarm master"),
        .string("swarm-addr", usage: "addr to advertise for Swarm (default: detect and use the machine IP)"),
        .bool("swarm-experimental", usage: "Enable Swarm experimental features"),
    ]

    static let engineVersionUsage =
        "Version of Docker: 20.10, 26, 27, 28, 29, its static archive, a directory with its packages, or URL#sha256=DIGEST"

    static let customization: [Flag] = [
        .string("engine-version", env: "MACHINE_ENGINE_VERSION", usage: engineVersionUsage),
        .strings("extra-disk", usage: "Size of an additional disk, such as 10G. The first one is /dev/sdb"),
        .strings("extra-network", usage: "Additional network interface, starting at eth1: SUBNET[,mtu=N][,ip=ADDRESS]"),
        .bool("file-server", usage: "Export /srv/nfs to the other machines with NFS"),
        .bool("no-engine", usage: "Do not install Docker in the machine of --system"),
        .strings("provision-file", usage: "File or directory to copy into the machine (HOST:GUEST)"),
        .strings("provision-package", usage: "Package to install, with apt or dnf"),
        .strings("provision-script", usage: "Script to run as root"),
        .strings(
            "share", usage: "Directory of the host that the machine can read and write (HOST:GUEST), or only read (HOST:GUEST:ro)"
        ),
        .string("system", usage: "Operating system in place of Swarmlab's guest image: \(SystemSource.choices)"),
        .string("user-data", usage: "File with user data for cloud-init in the machine of --system"),
    ]

    static let orchestratorUsage = "Orchestrator of the swarm: swarmd or engine (Docker's Swarm mode)"

    static let ours: [Flag] = [
        .bool("keep-on-failure", usage: "Keep a machine whose creation failed, for debugging"),
        .bool(
            "light", env: "MACHINE_LIGHT",
            usage:
                "Create light machines (containers) instead of virtual machines, which is much faster without KVM. They share the host's kernel"
        ),
        .string(
            "orchestrator", default: Orchestrator.swarmd.rawValue, env: "MACHINE_ORCHESTRATOR", usage: orchestratorUsage),
        .int("parallel", default: 4, usage: "Number of machines to create at the same time"),
        .bool(
            "stand-ins", env: "MACHINE_STAND_INS",
            usage: "Pull Swarmlab's stand-ins of nginx, busybox and others, even if Docker Hub is reachable"),
        .int(
            "timeout", default: Int(CreateRequest.defaultTimeout.components.seconds), usage: "Timeout for each machine in seconds"
        ),
    ]
}
