// swift-tools-version: 6.3
import PackageDescription

let foundationEssentials = ["_FoundationCShims", "_FoundationCollections", "swiftSynchronization"]
let foundation = foundationEssentials + ["CoreFoundation", "_FoundationICU", "stdc++"]

// Four programs and the modules that they share. A target imports only shared targets, and targets of its own program that are
// listed below it. The exception is `lab`, which also uses those of `machine`.
let package = Package(
    name: "swarmlab",
    platforms: [.macOS(.v15)],
    products: ["machine", "lab", "swarmd", "swarm"].map { .executable(name: $0, targets: [$0]) },
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        .package(url: "https://github.com/apple/swift-asn1", exact: "1.7.4"),
        .package(url: "https://github.com/apple/swift-async-algorithms", exact: "1.1.4"),
        .package(url: "https://github.com/apple/swift-certificates", exact: "1.21.1"),
        .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
        .package(url: "https://github.com/apple/swift-crypto", exact: "4.5.2"),
        .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-extras", exact: "1.35.2"),
        .package(url: "https://github.com/apple/swift-nio-ssl", exact: "2.37.6"),
        // One of the default traits would link all of Foundation and ICU into swarmd (30 MB).
        .package(url: "https://github.com/apple/swift-protobuf", exact: "1.39.0", traits: []),
        .package(url: "https://github.com/grpc/grpc-swift-2", exact: "2.4.3"),
        .package(url: "https://github.com/grpc/grpc-swift-nio-transport", exact: "2.9.2"),
        .package(url: "https://github.com/grpc/grpc-swift-protobuf", exact: "2.4.1"),
        .package(url: "https://github.com/jpsim/Yams", exact: "6.2.2"),
        .package(url: "https://github.com/swiftcsv/SwiftCSV", exact: "0.10.0"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", exact: "1.0.2"),
    ],
    targets: [
        // MARK: machine — docker-machine on libvirt/QEMU

        program("machine", at: "Sources/Machine/Program", uses: ["MachineCommands"], optimized: false, links: foundation),
        module(
            "MachineCommands", at: "Sources/Machine/Commands",
            uses: [
                "MachineCore", "MachineRegistry", "MachineHost", "MachineModel", "Processes", "GoTemplate", "GoFlags",
                "SwarmlabVersion", "Basics", "IPAddresses",
            ], optimized: false),
        // Machines on libvirt: drivers, templates, disks, networks, provisioning, checkpoints.
        module(
            "MachineCore", at: "Sources/Machine/Core",
            uses: [
                "MachineRegistry", "MachineFolders", "MachineHost", "MachineModel", "Migration", "Libvirt", "DockerAPI",
                "DockerAPIClient", "IPAddresses", "NameService", "NFTables", "Processes", "GoFlags", "GoTemplate", "Basics",
                "PortProbing", .x509, .cryptoExtras, .crypto, .nioCore, .nioPosix, .logging,
            ], embeds: "Scripts", optimized: false),
        // The machines' mirror of Docker Hub, with loaded images and stand-ins.
        module(
            "MachineRegistry", at: "Sources/Machine/Registry",
            uses: [
                "MachineHost", "MachineModel", "DockerAPI", "Processes", "Basics", "PortProbing", .http, .crypto, .nioCore,
                .nioPosix,
            ], embeds: "Scripts"),
        // The SFTP server behind shared folders.
        module("MachineFolders", at: "Sources/Machine/Folders", uses: [.nioCore, .nioPosix]),
        // Files and processes on the host: the store, the image cache, locks. Knows nothing of libvirt's API.
        module(
            "MachineHost", at: "Sources/Machine/Host", uses: ["MachineModel", "DockerAPI", "Processes", "Basics", .crypto],
            optimized: false),
        // Errors, names, requests for machines, and their stored configuration.
        module(
            "MachineModel", at: "Sources/Machine/Model", uses: ["DockerAPI", "GoTemplate", "IPAddresses", .crypto],
            embeds: "systems.txt", optimized: false),
        // QEMU's migration streams. They have a million records.
        module("Migration", at: "Sources/Machine/Migration"),
        module("Libvirt", at: "Sources/Machine/Libvirt", uses: ["CLibvirt"], optimized: false),
        // The functions of libvirt and of its libxml2. The libraries are loaded when the first one is called.
        .target(
            name: "CLibvirt", path: "Sources/Machine/CLibvirt",
            cSettings: [
                .unsafeFlags(["-isystem", "/usr/include/libxml2"]), .treatAllWarnings(as: .error, .when(configuration: .debug)),
            ]),

        // MARK: lab — clusters and scenarios from YAML

        program("lab", at: "Sources/Lab/Program", uses: ["LabCore", "LabCommands"], optimized: false, links: foundation),
        module(
            "LabCommands", at: "Sources/Lab/Commands",
            uses: [
                "LabPage", "LabClasses", "LabSurvival", "LabCore", "LabHosts", "LabCompose", "LabFile", "MachineCore",
                "MachineHost", "MachineModel", "GoFlags", "Processes", "SwarmlabVersion", "Basics", .argumentParser,
            ], optimized: false),
        // The pages of labs and classes, for browsers.
        module(
            "LabPage", at: "Sources/Lab/Page",
            uses: [
                "LabClasses", "LabCore", "LabFile", "MachineHost", "DockerAPI", "Processes", "HTTPFraming", .http, .webSocket,
                .crypto, .nioCore, .nioPosix, .tls,
            ], optimized: false),
        // A lab for each student, on one or several hosts.
        module(
            "LabClasses", at: "Sources/Lab/Classes",
            uses: [
                "LabCore", "LabHosts", "LabFile", "MachineCore", "MachineRegistry", "MachineHost", "MachineModel", "Processes",
                "Basics", "PortProbing", .csv, .crypto, .nioCore, .nioPosix,
            ], embeds: "Scripts", optimized: false),
        // `lab try --survive`: updates and faults for a stack, with advice and reports.
        module(
            "LabSurvival", at: "Sources/Lab/Survival",
            uses: [
                "LabCore", "LabHosts", "LabCompose", "LabFile", "MachineCore", "MachineHost", "MachineModel", "DockerAPI",
                "Processes", "Basics", .http, .crypto, .nioCore, .nioPosix, .tls, .yaml,
            ], embeds: "Scripts", optimized: false),
        // Labs on machines: their life cycle, steps, faults, checkpoints and lessons.
        module(
            "LabCore", at: "Sources/Lab/Core",
            uses: [
                "LabCompose", "LabFile", "MachineCore", "MachineRegistry", "MachineHost", "MachineModel", "Libvirt", "DockerAPI",
                "DockerAPIClient", "IPAddresses", "Processes", "CSystemCalls", "Basics", .crypto, .yaml, .nioCore, .nioPosix,
                .tls,
            ], embeds: "Scripts", optimized: false),
        // Other computers, through SSH.
        module(
            "LabHosts", at: "Sources/Lab/Hosts",
            uses: ["LabFile", "MachineRegistry", "MachineHost", "MachineModel", "Processes", "Basics", .crypto, .yaml],
            embeds: "Scripts", optimized: false),
        // Compose files, converted to stacks.
        module("LabCompose", at: "Sources/Lab/Compose", uses: ["LabFile", "MachineModel", "Processes", .yaml], optimized: false),
        // The lab file and its meaning: machines, steps, kinds of faults and of expectations. Touches no machine.
        module(
            "LabFile", at: "Sources/Lab/File",
            uses: ["CPCRE2", "MachineModel", "Processes", "Basics", "IPAddresses", .crypto, .yaml], embeds: "Scripts"),
        .systemLibrary(name: "CPCRE2", path: "Sources/Lab/CPCRE2"),

        // MARK: swarmd — the orchestrator in every machine

        program(
            "swarmd", at: "Sources/Swarmd/Program",
            uses: [
                "SwarmGateway", "SwarmNodeRuntime", "DockerAPI", "SwarmlabVersion", "SwarmAgent", "Processes", .argumentParser,
                .nioCore, .nioPosix, .logging,
            ]),
        // Init, join, leave and role changes of one node.
        module(
            "SwarmNodeRuntime", at: "Sources/Swarmd/Node",
            uses: [
                "SwarmManager", "SwarmAgent", "SwarmGateway", "SwarmSupport", "Netlink", "DockerAPI", "IPAddresses", "SwarmModel",
                "SwarmRPC", "SwarmSecurity", "SwarmStore", "NFTables", "Processes", "Basics", "HTTPFraming", "PortProbing",
                .nioCore, .nioPosix, .logging,
            ]),
        // The Docker Engine API: serves the swarm's endpoints, proxies the others to the engine.
        module(
            "SwarmGateway", at: "Sources/Swarmd/Gateway",
            uses: [
                "DockerAPI", "DockerAPIClient", "DockerAPIServer", "SwarmModel", "SwarmSupport", "IPAddresses", "HTTPFraming",
                .http, .nioCore, .nioPosix, .tls, .logging,
            ]),
        module(
            "SwarmManager", at: "Sources/Swarmd/Manager",
            uses: [
                "Orchestration", "SwarmStore", "SwarmSecurity", "SwarmModel", "SwarmRPC", "SwarmSupport", "DockerAPI",
                "IPAddresses", "PortProbing", .asyncAlgorithms, .logging,
            ]),
        // Scheduling, reconciliation and updates, as pure functions.
        module("Orchestration", at: "Sources/Swarmd/Orchestration", uses: ["SwarmModel", "DockerAPI", "IPAddresses", .heap]),
        module(
            "SwarmStore", at: "Sources/Swarmd/Store",
            uses: [
                "SwarmSecurity", "SwarmSupport", "EtcdRPC", "DockerAPIClient", "Processes", "CSystemCalls", .grpcTransport,
                .nioLocks, .nioCore, .nioPosix, .logging,
            ]),
        // The part of etcd's API that the store uses.
        module("EtcdRPC", at: "Sources/Swarmd/EtcdRPC", uses: [.grpc, .grpcProtobuf, .protobuf], excludes: "Protocol"),
        module(
            "SwarmAgent", at: "Sources/Swarmd/Agent",
            uses: [
                "DockerAPIClient", "SwarmSecurity", "SwarmModel", "SwarmRPC", "SwarmSupport", "NameService", "Netlink",
                "NFTables", "GoTemplate", "CMount", "CSystemCalls", "DockerAPI", "IPAddresses", "Processes", "Basics", .http,
                .nioCore, .nioPosix, .logging,
            ], embeds: "Scripts"),
        .systemLibrary(name: "CMount", path: "Sources/Swarmd/CMount"),
        module("Netlink", at: "Sources/Swarmd/Network/Netlink", uses: ["CNetlink", "SwarmModel", "IPAddresses"]),
        .systemLibrary(name: "CNetlink", path: "Sources/Swarmd/Network/CNetlink"),
        // The protocol between managers and agents: gRPC over mutual TLS.
        module(
            "SwarmRPC", at: "Sources/Swarmd/RPC",
            uses: [
                "IPAddresses", "SwarmSecurity", "SwarmSupport", "DockerAPI", "SwarmModel", .grpcTransport, .certificateReloading,
                .grpc, .grpcProtobuf, .protobuf, .nioCore, .nioPosix, .tls, .x509, .asn1,
            ], excludes: "Protocol"),
        module(
            "SwarmSecurity", at: "Sources/Swarmd/Security",
            uses: ["SwarmModel", "DockerAPI", "IPAddresses", .crypto, .x509, .asn1, .tls]),
        // The objects in the store.
        module("SwarmModel", at: "Sources/Swarmd/Model", uses: ["DockerAPI", "GoTemplate", "IPAddresses", "SwarmlabVersion"]),
        // Timeouts and task executors, for all of swarmd.
        module("SwarmSupport", at: "Sources/Swarmd/Support"),

        // MARK: swarm — classic Swarm, many engines as one Docker host

        program(
            "swarm", at: "Sources/Classic/Program",
            uses: [
                "ClassicManager", "DockerAPI", "GoFlags", "GoTemplate", "IPAddresses", "Processes", "ClassicDiscovery",
                "ClassicScheduling", "DockerAPIClient", "DockerAPIServer", "Basics", .nioCore, .nioPosix, .logging,
            ]),
        // The Docker Engine API of the whole cluster.
        module(
            "ClassicManager", at: "Sources/Classic/Manager",
            uses: [
                "ClassicDiscovery", "ClassicScheduling", "DockerAPI", "DockerAPIClient", "DockerAPIServer", "IPAddresses",
                "Basics", "HTTPFraming", .nioCore, .nioPosix, .tls, .logging,
            ]),
        // Addresses of engines from lists, files and key-value stores.
        module(
            "ClassicDiscovery", at: "Sources/Classic/Discovery",
            uses: ["DockerAPI", "DockerAPIClient", "IPAddresses", .http, .nioCore, .nioPosix, .tls]),
        // Filters and strategies, as pure functions.
        module("ClassicScheduling", at: "Sources/Classic/Scheduling", uses: ["DockerAPI"]),

        // MARK: Shared

        // Serves the Docker Engine API, and forwards requests to an engine byte for byte.
        module(
            "DockerAPIServer", at: "Sources/Shared/DockerAPIServer",
            uses: ["DockerAPI", "DockerAPIClient", "HTTPFraming", .nioTLS, .nioLocks, .nioCore, .nioPosix, .tls]),
        // Requests to a Docker Engine, over a unix socket or TLS.
        module(
            "DockerAPIClient", at: "Sources/Shared/DockerAPIClient",
            uses: ["DockerAPI", "IPAddresses", .http, .nioCore, .nioPosix, .tls]),
        module("DockerAPI", at: "Sources/Shared/DockerAPI"),
        .systemLibrary(name: "CSystemCalls", path: "Sources/Shared/CSystemCalls"),
        // Rules for nft(8) that data cannot inject syntax into, and the commands that load them.
        module("NFTables", at: "Sources/Shared/NFTables", uses: ["Processes"]),
        module("Processes", at: "Sources/Shared/Processes", uses: [.subprocess]),
        // Go's text/template, for `--format` and the templates in service specs.
        module("GoTemplate", at: "Sources/Shared/GoTemplate"),
        // The flag syntax of docker-machine and classic Swarm.
        module("GoFlags", at: "Sources/Shared/GoFlags", uses: ["GoTemplate"]),
        // A DNS server, for containers and for closed networks.
        module("NameService", at: "Sources/Shared/NameService", uses: ["IPAddresses", .nioCore, .nioPosix, .logging]),
        // Heads and bodies of HTTP/1 messages, parsed and edited without changing their other bytes.
        module("HTTPFraming", at: "Sources/Shared/HTTPFraming", uses: [.nioCore]),
        module("PortProbing", at: "Sources/Shared/PortProbing", uses: ["IPAddresses", .nioCore, .nioPosix]),
        // Concurrent mapping, locks and durations.
        module("Basics", at: "Sources/Shared/Basics"),
        module("IPAddresses", at: "Sources/Shared/IPAddresses"),
        module("SwarmlabVersion", at: "Sources/Shared/Version"),

        // MARK: Unit tests

        tests(
            "MachineCommandsTests", at: "Tests/Unit/Machine/Commands",
            uses: [
                "Checkout", "SeededRandom", "MachineCommands", "Processes", "SwarmlabVersion", "GoFlags", "GoTemplate",
                "MachineCore", "MachineHost", "MachineModel",
            ], excludes: "Golden"),
        tests(
            "MachineCoreTests", at: "Tests/Unit/Machine/Core",
            uses: [
                "Basics", "Checkout", "IPAddresses", "Libvirt", "MachineCore", "MachineFolders", "MachineHost", "MachineModel",
                "MachineRegistry", "Migration", "Processes", "SeededRandom", .nioCore,
            ], excludes: "Recorded"),
        tests("LibvirtTests", at: "Tests/Unit/Machine/Libvirt", uses: ["Libvirt"]),

        tests(
            "LabCommandsTests", at: "Tests/Unit/Lab/Commands",
            uses: ["LabFakes", "LabCommands", "LabCore", "LabFile", "MachineCore", "MachineHost", "MachineModel", "Processes"]),
        tests(
            "LabPageTests", at: "Tests/Unit/Lab/Page",
            uses: ["LabFakes", "LabPage", "LabClasses", "LabCore", "LabFile", "Processes"]),
        tests(
            "LabClassesTests", at: "Tests/Unit/Lab/Classes",
            uses: [
                "Checkout", "LabCoreTests", "LabFakes", "LabClasses", "LabCore", "LabHosts", "LabFile", "MachineHost",
                "Processes",
            ], excludes: "Recorded"),
        tests(
            "LabCoreTests", at: "Tests/Unit/Lab/Core",
            uses: [
                "Checkout", "LabFakes", "SeededRandom", "LabCore", "LabFile", "MachineHost", "MachineModel", "DockerAPI",
                "Processes", "Basics",
            ], excludes: "Recorded"),
        tests("LabHostsTests", at: "Tests/Unit/Lab/Hosts", uses: ["LabFakes", "LabHosts", "LabFile", "Processes"]),
        tests(
            "LabSurvivalTests", at: "Tests/Unit/Lab/Survival",
            uses: [
                "Checkout", "LabFakes", "LabSurvival", "LabCore", "LabCompose", "LabFile", "MachineHost", "MachineModel",
                "DockerAPI", "Processes", .nioCore, .nioPosix,
            ], excludes: "Recordings/Recorded"),
        tests("LabComposeTests", at: "Tests/Unit/Lab/Compose", uses: ["LabFakes", "LabCompose", "LabFile"]),
        tests(
            "LabFileTests", at: "Tests/Unit/Lab/File", uses: ["Checkout", "LabFakes", "SeededRandom", "LabFile", "MachineModel"],
            excludes: "Recorded"),

        tests(
            "SwarmGatewayTests", at: "Tests/Unit/Swarmd/Gateway",
            uses: [
                "Checkout", "SeededRandom", "SwarmGateway", "SwarmModel", "DockerAPI", "DockerAPIServer", "IPAddresses",
                "HTTPFraming",
            ]),
        tests(
            "SwarmManagerTests", at: "Tests/Unit/Swarmd/Manager",
            uses: [
                "Checkout", "SeededRandom", "SwarmManager", "SwarmAgent", "SwarmNodeRuntime", "SwarmRPC", "SwarmStore", "Netlink",
                "DockerAPI", "IPAddresses", "Orchestration", "Processes", "SwarmGateway", "SwarmModel", "SwarmSecurity",
                "SwarmSupport", "MemoryStore", .recordedLogs,
            ], excludes: "Upgrades/Recorded"),
        tests(
            "OrchestrationTests", at: "Tests/Unit/Swarmd/Orchestration",
            uses: ["SeededRandom", "Orchestration", "DockerAPI", "IPAddresses", "SwarmModel"]),
        tests("SwarmStoreTests", at: "Tests/Unit/Swarmd/Store", uses: ["SwarmStore", "Processes", "EtcdRPC", "MemoryStore"]),
        tests(
            "SwarmAgentTests", at: "Tests/Unit/Swarmd/Agent",
            uses: [
                "DockerAPI", "DockerAPIClient", "IPAddresses", "NFTables", "NameService", "Netlink", "SwarmAgent", "SwarmModel",
                "SwarmRPC", "SwarmSecurity", .logging, .nioCore, .http, .nioPosix,
            ]),
        tests(
            "NetlinkTests", at: "Tests/Unit/Swarmd/Network/Netlink",
            uses: ["CNetlink", "IPAddresses", "Netlink", "SeededRandom", "SwarmModel"]),
        tests("NFTablesTests", at: "Tests/Unit/Shared/NFTables", uses: ["NFTables"]),
        tests(
            "SwarmRPCTests", at: "Tests/Unit/Swarmd/RPC",
            uses: [
                "SeededRandom", "SwarmRPC", "SwarmModel", "DockerAPI", "IPAddresses", "SwarmSecurity", .grpc, .grpcProtobuf,
                .protobuf,
            ]),
        tests(
            "SwarmSecurityTests", at: "Tests/Unit/Swarmd/Security",
            uses: ["SeededRandom", "SwarmSecurity", "SwarmModel", "DockerAPI"]),
        tests("SwarmModelTests", at: "Tests/Unit/Swarmd/Model", uses: ["SwarmModel", "IPAddresses"]),
        tests("SwarmSupportTests", at: "Tests/Unit/Swarmd/Support", uses: ["SwarmSupport"]),

        tests(
            "ClassicManagerTests", at: "Tests/Unit/Classic/Manager",
            uses: ["ClassicDiscovery", "ClassicManager", "DockerAPI", "DockerAPIServer", "IPAddresses", .recordedLogs]),
        tests("ClassicSchedulingTests", at: "Tests/Unit/Classic/Scheduling", uses: ["ClassicScheduling"]),
        tests(
            "ClassicDiscoveryTests", at: "Tests/Unit/Classic/Discovery",
            uses: ["Checkout", "ClassicDiscovery", "IPAddresses", .nioCore, .nioPosix], excludes: "Recorded"),

        tests(
            "NameServiceTests", at: "Tests/Unit/Shared/NameService",
            uses: ["SeededRandom", "NameService", "IPAddresses", .nioCore, .nioPosix]),
        tests("BasicsTests", at: "Tests/Unit/Shared/Basics", uses: ["Basics", "TestParallelism"]),
        tests("GoFlagsTests", at: "Tests/Unit/Shared/GoFlags", uses: ["GoFlags"]),
        tests("ProcessesTests", at: "Tests/Unit/Shared/Processes", uses: ["Processes"]),
        tests("DockerAPIClientTests", at: "Tests/Unit/Shared/DockerAPIClient", uses: ["DockerAPIClient", .nioCore, .nioPosix]),
        tests("IPAddressesTests", at: "Tests/Unit/Shared/IPAddresses", uses: ["IPAddresses"]),
        tests("DockerAPITests", at: "Tests/Unit/Shared/DockerAPI", uses: ["Checkout", "DockerAPI"], excludes: "Recorded"),
        tests("GoTemplateTests", at: "Tests/Unit/Shared/GoTemplate", uses: ["SeededRandom", "GoTemplate", "IPAddresses"]),

        // MARK: Integration tests

        tests(
            "MachinesIntegrationTests", at: "Tests/Integration/Machines",
            uses: [
                "Checkout", "Libvirt", "MachineCore", "MachineCoreTests", "MachineHost", "MachineModel", "Processes",
                "TestRequirements",
            ]),
        tests("LibvirtIntegrationTests", at: "Tests/Integration/Libvirt", uses: ["Libvirt", "LibvirtTests", "TestRequirements"]),
        tests(
            "ClusterIntegrationTests", at: "Tests/Integration/Cluster",
            uses: [
                "DockerAPI", "Processes", "SwarmGateway", "SwarmManager", "SwarmManagerTests", "SwarmModel", "SwarmNodeRuntime",
                "SwarmRPC", "SwarmSecurity", "SwarmStore", .logging, .nioPosix,
            ]),
        tests(
            "StoreIntegrationTests", at: "Tests/Integration/Store",
            uses: ["EtcdRPC", "Processes", "SwarmStore", "SwarmStoreTests", .logging, .nioCore, .nioPosix]),
        tests(
            "AgentIntegrationTests", at: "Tests/Integration/Agent",
            uses: [
                "DockerAPI", "IPAddresses", "NFTables", "Netlink", "NetworkNamespaces", "SwarmAgent", "SwarmAgentTests",
                "SwarmModel", "TestRequirements", .recordedLogs, .logging,
            ]),
        tests(
            "KernelIntegrationTests", at: "Tests/Integration/Kernel",
            uses: ["IPAddresses", "NFTables", "Netlink", "NetworkNamespaces", "SwarmModel", "TestRequirements"]),

        // MARK: End-to-end tests

        tests(
            "UpgradeEndToEndTests", at: "Tests/EndToEnd/Upgrade",
            uses: ["Checkout", "Processes", "SwarmEndToEndTests", "TestRequirements"]),
        tests(
            "SwarmEndToEndTests", at: "Tests/EndToEnd/Swarm",
            uses: ["IPAddresses", "Processes", "SeededRandom", "TestRequirements"]),
        tests(
            "RecordingsEndToEndTests", at: "Tests/EndToEnd/Recordings",
            uses: ["Checkout", "LabCore", "LabSurvival", "LabSurvivalTests", "MachineHost", "MachineModel"]),

        // MARK: Test support and benchmarks

        // It applies to the whole test bundle, so one test target depends on it.
        .target(name: "TestParallelism", path: "Tests/Support/TestParallelism", publicHeadersPath: "."),
        module("Checkout", at: "Tests/Support/Checkout", optimized: false),
        module("SeededRandom", at: "Tests/Support/SeededRandom", optimized: false),
        module("TestRequirements", at: "Tests/Support/TestRequirements", optimized: false),
        module("MemoryStore", at: "Tests/Support/MemoryStore", uses: ["SwarmStore"], optimized: false),
        // Machines and swarms in memory.
        module(
            "LabFakes", at: "Tests/Support/LabFakes",
            uses: ["LabCore", "LabFile", "MachineRegistry", "MachineHost", "MachineModel", "DockerAPI", "Processes"],
            optimized: false),
        module("NetworkNamespaces", at: "Tests/Support/NetworkNamespaces", uses: ["CNetlink"], optimized: false),

        program("bench-scheduler", at: "Benchmarks/Scheduling", uses: ["Orchestration", "DockerAPI", "SwarmModel"]),
        program(
            "simulated-nodes", at: "Benchmarks/SimulatedNodes",
            uses: [
                "SwarmAgent", "SwarmRPC", "SwarmSecurity", "DockerAPI", .grpc, .grpcProtobuf, .protobuf, .nioCore, .nioPosix,
                .tls, .logging,
            ], links: foundation),
    ]
)

// `swift test` runs only the unit tests, because the others need the environments that `make test` creates. `make build` hides
// all but the programs, which SwiftPM builds in parallel only as a whole package.
let hiddenDirectories: [String] =
    switch Context.environment["SWARMLAB_TARGETS"] {
    case "all": []
    case "programs": ["Tests/", "Benchmarks/"]
    default: ["Tests/Integration/", "Tests/EndToEnd/"]
    }
package.targets.removeAll { target in hiddenDirectories.contains { target.path?.hasPrefix($0) == true } }

// An incremental debug build can skip a target whose indirect dependency changed, and link code for an outdated struct layout:
// https://github.com/swiftlang/swift-package-manager/issues/10502. So every indirect dependency is made a direct one.
// Tests/Unit/Tools/test_incremental.py has a minimal example.
for target in package.targets {
    var known = Set(target.dependencies.compactMap(\.targetName))
    var pending = known.sorted()
    while let name = pending.popLast() {
        let indirect = package.targets.first { $0.name == name }?.dependencies.compactMap(\.targetName) ?? []
        for name in indirect where known.insert(name).inserted {
            target.dependencies.append(.byName(name: name))
            pending.append(name)
        }
    }
}

/// Returns the settings of a target.
///
/// Users and tests share one release build. Optimizing takes most of its time, so targets that mainly wait for other processes
/// opt out. The flag goes to the frontend, where it takes precedence over `swift build -Xswiftc -Osize`.
func settings(optimized: Bool) -> [SwiftSetting] {
    [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        // A warning of a newer compiler must not stop a user's `make lab`.
        .treatAllWarnings(as: .error, .when(configuration: .debug)),
        .unsafeFlags(["-enable-testing"] + (optimized ? [] : ["-Xfrontend", "-Onone"]), .when(configuration: .release)),
    ]
}

/// Declares a library. Embedded files become constants of `PackageResources`, so that each program remains one file.
func module(
    _ name: String, at path: String, uses dependencies: [Target.Dependency] = [], embeds resource: String? = nil,
    excludes excluded: String? = nil, optimized: Bool = true
) -> Target {
    .target(
        name: name, dependencies: dependencies, path: path, exclude: excluded.map { [$0] } ?? [],
        resources: resource.map { [.embedInCode($0)] }, swiftSettings: settings(optimized: optimized))
}

/// Declares an executable. It is linked statically, because machines and users have no Swift libraries.
func program(
    _ name: String, at path: String, uses dependencies: [Target.Dependency], optimized: Bool = true,
    links libraries: [String] = foundationEssentials
) -> Target {
    let linking: [LinkerSetting] = [
        .unsafeFlags(["-static-stdlib"]), .unsafeFlags(["-Xlinker", "-s"], .when(configuration: .release)),
    ]
    return .executableTarget(
        name: name, dependencies: dependencies, path: path, swiftSettings: settings(optimized: optimized),
        linkerSettings: linking + libraries.map { .linkedLibrary($0) })
}

func tests(_ name: String, at path: String, uses dependencies: [Target.Dependency], excludes excluded: String? = nil) -> Target {
    .testTarget(
        name: name, dependencies: dependencies, path: path, exclude: excluded.map { [$0] } ?? [],
        swiftSettings: settings(optimized: false))
}

extension Target.Dependency {
    /// The name of a target of this package; nil for a product of another one.
    var targetName: String? {
        guard case .byNameItem(let name, _) = self else { return nil }
        return name
    }

    static var argumentParser: Self { .product(name: "ArgumentParser", package: "swift-argument-parser") }
    static var asn1: Self { .product(name: "SwiftASN1", package: "swift-asn1") }
    static var asyncAlgorithms: Self { .product(name: "AsyncAlgorithms", package: "swift-async-algorithms") }
    static var certificateReloading: Self { .product(name: "NIOCertificateReloading", package: "swift-nio-extras") }
    static var crypto: Self { .product(name: "Crypto", package: "swift-crypto") }
    static var cryptoExtras: Self { .product(name: "CryptoExtras", package: "swift-crypto") }
    static var csv: Self { .product(name: "SwiftCSV", package: "SwiftCSV") }
    static var grpc: Self { .product(name: "GRPCCore", package: "grpc-swift-2") }
    static var grpcProtobuf: Self { .product(name: "GRPCProtobuf", package: "grpc-swift-protobuf") }
    static var grpcTransport: Self { .product(name: "GRPCNIOTransportHTTP2Posix", package: "grpc-swift-nio-transport") }
    static var heap: Self { .product(name: "HeapModule", package: "swift-collections") }
    static var http: Self { .product(name: "NIOHTTP1", package: "swift-nio") }
    static var logging: Self { .product(name: "Logging", package: "swift-log") }
    static var nioCore: Self { .product(name: "NIOCore", package: "swift-nio") }
    static var nioLocks: Self { .product(name: "NIOConcurrencyHelpers", package: "swift-nio") }
    static var nioPosix: Self { .product(name: "NIOPosix", package: "swift-nio") }
    static var nioTLS: Self { .product(name: "NIOTLS", package: "swift-nio") }
    static var protobuf: Self { .product(name: "SwiftProtobuf", package: "swift-protobuf") }
    static var recordedLogs: Self { .product(name: "InMemoryLogging", package: "swift-log") }
    static var subprocess: Self { .product(name: "Subprocess", package: "swift-subprocess") }
    static var tls: Self { .product(name: "NIOSSL", package: "swift-nio-ssl") }
    static var webSocket: Self { .product(name: "NIOWebSocket", package: "swift-nio") }
    static var x509: Self { .product(name: "X509", package: "swift-certificates") }
    static var yaml: Self { .product(name: "Yams", package: "Yams") }
}
