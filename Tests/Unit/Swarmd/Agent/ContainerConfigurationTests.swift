import FoundationEssentials
import SwarmModel
import Testing

@testable import DockerAPI
@testable import SwarmAgent

@Suite("The container of a task")
struct ContainerConfigurationTests {
    private static let node = NodeFacts(id: WorkerFixture.node, hostname: "host-1", architecture: "x86_64", system: "linux")

    private static func json(_ task: TaskRecord) throws -> JSON {
        try JSONDecoder().decode(JSON.self, from: try JSONEncoder().encode(try ContainerConfiguration(task, on: node)))
    }

    private static func json(_ text: String) throws -> JSON { try JSONDecoder().decode(JSON.self, from: Data(text.utf8)) }

    private static let labels = """
        "com.docker.swarm.task": "", "com.docker.swarm.task.id": "aaaaaaaaaaaaaaaaaaaaaaaaa",
        "com.docker.swarm.task.name": "web.1.aaaaaaaaaaaaaaaaaaaaaaaaa",
        "com.docker.swarm.node.id": "nnnnnnnnnnnnnnnnnnnnnnnnn",
        "com.docker.swarm.service.id": "sssssssssssssssssssssssss", "com.docker.swarm.service.name": "web"
        """

    @Test
    func `fields missing from the spec are left to the engine`() throws {
        let expected = try Self.json(#"{"Image": "busybox:latest", "Labels": {\#(Self.labels)}, "HostConfig": {}}"#)
        #expect(try Self.json(.sample()) == expected)
    }

    @Test(arguments: [
        ("hub:5000/shop", "hub:5000/shop:latest"), ("shop:2", "shop:2"), ("shop@sha256:12ab", "shop@sha256:12ab"),
        ("4f2a9c01d7be", "4f2a9c01d7be"),
    ])
    func `only a name without a tag gets the tag latest`(given: String, expected: String) throws {
        #expect(try ContainerConfiguration(.sample(image: given), on: Self.node).image == expected)
    }

    @Test
    func `log options without a driver are for the default driver`() throws {
        var task = TaskRecord.sample()
        task.spec.logDriver = LogDriver(options: ["max-size": "1m"])
        #expect(try ContainerConfiguration(task, on: Self.node).host.logConfig == .init(kind: "", options: ["max-size": "1m"]))
    }

    @Test
    func `every field of a spec reaches the engine`() throws {
        var task = TaskRecord.sample {
            $0.labels = ["own": "1", "com.docker.swarm.task.id": "mine"]
            $0.command = ["/entry"]
            $0.arguments = ["-v", "x"]
            $0.hostname = "web-{{.Task.Slot}}"
            $0.environment = ["A=1", "NODE={{.Node.Hostname}}"]
            $0.directory = "/srv"
            $0.user = "1000:1000"
            $0.groups = ["audio"]
            $0.privileges = ContainerSpec.Privileges(
                seLinux: ContainerSpec.SELinux(user: "u", kind: "t"),
                seccomp: ContainerSpec.Seccomp(mode: "custom", profile: Data("{}".utf8).base64EncodedString()),
                appArmor: ContainerSpec.AppArmor(mode: "disabled"), noNewPrivileges: true)
            $0.usesInit = true
            $0.stopSignal = "SIGQUIT"
            $0.tty = true
            $0.openStdin = true
            $0.readOnly = true
            $0.mounts = [
                Mount(kind: "bind", source: "/", target: "/host", readOnly: true, bind: Mount.Bind(propagation: "rslave")),
                Mount(
                    kind: "volume", source: "data-{{.Task.Slot}}", target: "/data",
                    volume: Mount.Volume(
                        noCopy: true, labels: ["of": "{{.Service.Name}}"],
                        driver: LogDriver(name: "local", options: ["o": "{{.Node.ID}}"]))),
                Mount(kind: "tmpfs", target: "/t", tmpfs: Mount.Tmpfs(sizeBytes: 1024, mode: 0o1777)),
            ]
            $0.stopGracePeriod = 1_500_000_000
            $0.healthcheck = Healthcheck(test: ["CMD", "true"], interval: 1_000_000_000, retries: 2)
            $0.hosts = ["10.0.0.1 a b", "::1 c"]
            $0.dns = ContainerSpec.DNSConfig(nameservers: ["1.1.1.1"], search: ["example.org"], options: ["ndots:1"])
            $0.isolation = "default"
            $0.sysctls = ["net.core.somaxconn": "1024"]
            $0.capabilityAdd = ["CAP_NET_ADMIN"]
            $0.capabilityDrop = ["ALL"]
            $0.ulimits = [ContainerSpec.Ulimit(name: "nofile", hard: 20, soft: 10)]
            $0.oomScoreAdjustment = 7
        }
        task.spec.resources = ResourceRequirements(
            limits: ResourceRequirements.Limits(nanoCPUs: 500_000_000, memoryBytes: 64 << 20, pids: 9),
            reservations: ResourceRequirements.Reservations(memoryBytes: 128 << 20), swapBytes: 1 << 20, memorySwappiness: 10)
        task.spec.logDriver = LogDriver(name: "local", options: ["max-size": "1m"])
        task.generic = [
            GenericResource(named: GenericResource.Named(kind: "gpu", value: "u1")),
            GenericResource(named: GenericResource.Named(kind: "gpu", value: "u2")),
            GenericResource(discrete: GenericResource.Discrete(kind: "ssd", value: 3)),
        ]
        task.endpoint = EndpointSpec(ports: [
            PortConfig(transport: "tcp", target: 80, published: 8080, publishMode: "host"),
            PortConfig(transport: "udp", target: 53, publishMode: "host"),
            PortConfig(transport: "tcp", target: 443, published: 8443, publishMode: "ingress"),
        ])
        let expected = try Self.json(
            #"""
            {
              "Image": "busybox:latest", "Labels": {"own": "1", \#(Self.labels)}, "Entrypoint": ["/entry"], "Cmd": ["-v", "x"],
              "Hostname": "web-1", "WorkingDir": "/srv", "User": "1000:1000", "StopSignal": "SIGQUIT", "StopTimeout": 2,
              "Env": ["A=1", "NODE=host-1", "DOCKER_RESOURCE_GPU=u1,u2", "DOCKER_RESOURCE_SSD=3"],
              "Tty": true, "OpenStdin": true, "ExposedPorts": {"80/tcp": {}, "53/udp": {}},
              "Healthcheck": {"Test": ["CMD", "true"], "Interval": 1000000000, "Retries": 2},
              "HostConfig": {
                "GroupAdd": ["audio"], "Init": true, "ReadonlyRootfs": true, "Isolation": "default", "OomScoreAdj": 7,
                "SecurityOpt": ["label=user:u", "label=type:t", "seccomp={}", "apparmor=unconfined", "no-new-privileges=true"],
                "Mounts": [
                  {"Type": "bind", "Source": "/", "Target": "/host", "ReadOnly": true, "BindOptions": {"Propagation": "rslave"}},
                  {"Type": "volume", "Source": "data-1", "Target": "/data", "VolumeOptions": {
                    "NoCopy": true, "Labels": {"of": "web"},
                    "DriverConfig": {"Name": "local", "Options": {"o": "nnnnnnnnnnnnnnnnnnnnnnnnn"}}}},
                  {"Type": "tmpfs", "Target": "/t", "TmpfsOptions": {"SizeBytes": 1024, "Mode": 1023}}
                ],
                "ExtraHosts": ["a:10.0.0.1", "b:10.0.0.1", "c:::1"], "Dns": ["1.1.1.1"], "DnsSearch": ["example.org"],
                "DnsOptions": ["ndots:1"], "Sysctls": {"net.core.somaxconn": "1024"}, "CapAdd": ["CAP_NET_ADMIN"],
                "CapDrop": ["ALL"], "Ulimits": [{"Name": "nofile", "Hard": 20, "Soft": 10}], "NanoCpus": 500000000,
                "Memory": 67108864, "MemorySwap": 68157440, "MemorySwappiness": 10, "PidsLimit": 9,
                "LogConfig": {"Type": "local", "Config": {"max-size": "1m"}},
                "PortBindings": {"80/tcp": [{"HostPort": "8080"}], "53/udp": [{"HostPort": ""}]}
              }
            }
            """#)
        #expect(try Self.json(task) == expected)
    }

    @Test func `mounts lose the options of other types that Swarm mode ignores`() throws {
        let (volume, tmpfs) = (Mount.Volume(noCopy: true), Mount.Tmpfs(sizeBytes: 1024))
        let task = TaskRecord.sample {
            $0.mounts = ["tmpfs", "volume"].map { Mount(kind: $0, target: "/data", volume: volume, tmpfs: tmpfs) }
        }
        let mounts = try #require(try ContainerConfiguration(task, on: Self.node).host.mounts)
        #expect(mounts.map(\.volume) == [nil, volume])
        #expect(mounts.map(\.tmpfs) == [tmpfs, nil])
    }

    @Test(arguments: ["host", "none", "bridge"])
    func `predefined networks are passed to the engine`(network: String) throws {
        var task = TaskRecord.sample()
        task.spec.networks = [NetworkAttachmentConfig(target: network)]
        #expect(try ContainerConfiguration(task, on: Self.node).host.networkMode == network)
    }

    @Test
    func `global services use the node ID as their slot`() throws {
        var task = TaskRecord.sample { $0.hostname = "{{.Task.Slot}}" }
        task.slot = nil
        #expect(try ContainerConfiguration(task, on: Self.node).hostname == WorkerFixture.node)
        #expect(task.name == "web.\(WorkerFixture.node).\(task.id)")
    }

    @Test(arguments: [
        ("{{.Service.ID}} {{.Service.Name}} {{index .Service.Labels \"tier\"}}", "sssssssssssssssssssssssss web front"),
        ("{{.Service.Labels.tier}}", "front"), ("{{.Node.Platform.OS}}/{{.Node.Platform.Architecture}}", "linux/x86_64"),
        ("{{join \"-\" .Service.Name .Task.Slot}}", "web-1"),
        ("{{if eq .Task.Slot \"1\"}}first{{else}}later{{end}}", "first"),
        ("plain } text", "plain } text"),
    ])
    func `templates can use the service, the node and the task`(text: String, expected: String) throws {
        #expect(try TaskTemplates(.sample(), on: Self.node).expand(text, of: "env") == expected)
    }

    @Test(arguments: [
        (
            "{{.Nope}}",
            #"expanding env failed: expanding env "A={{.Nope}}": template: expansion:1:2: executing "expansion" at <.Nope>: can't evaluate field Nope in type *template.Context"#
        ),
        (
            "{{.Service.Labels.nope}}",
            #"expanding env failed: expanding env "A={{.Service.Labels.nope}}": template: expansion:1:10: executing "expansion" at <.Service.Labels.nope>: map has no entry for key "nope""#
        ),
        ("{{", #"expanding env failed: expanding env "A={{": template: expansion:1: unclosed action"#),
    ])
    func `an invalid template is reported`(text: String, error: String) {
        let task = TaskRecord.sample { $0.environment = ["A=" + text] }
        let shown = #expect(throws: InvalidTask.self) { try ContainerConfiguration(task, on: Self.node) }
        #expect(shown?.description == error)
    }

    @Test(arguments: [
        (Mount(kind: "bind", source: "a", target: "/b"), "invalid bind mount source, must be an absolute path: a"),
        (Mount(kind: "volume", source: "/a", target: "/b"), "invalid volume mount source, must not be an absolute path: /a"),
        (Mount(kind: "tmpfs", source: "a", target: "/b"), "invalid tmpfs source, source must be empty"),
        (Mount(kind: "bind", source: "/a", target: "b"), "invalid mount target, must be an absolute path: b"),
    ])
    func `invalid mounts are rejected`(mount: Mount, error: String) {
        let task = TaskRecord.sample { $0.mounts = [mount] }
        let shown = #expect(throws: InvalidTask.self) { try ContainerConfiguration(task, on: Self.node) }
        #expect(shown?.description == error)
    }
}
