// swift-tools-version: 6.3
import PackageDescription

/// Settings of every target. Warnings are errors only in debug builds, so that a newer compiler does not stop a user's `make lab`.
let settings: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .treatAllWarnings(as: .error, .when(configuration: .debug)),
]

/// The shell programs of a target. They become constants of its `PackageResources`, so that each program remains one file.
let scripts: [Resource] = [.embedInCode("Scripts")]

let nio: [Target.Dependency] = [
    .product(name: "NIOCore", package: "swift-nio"),
    .product(name: "NIOPosix", package: "swift-nio"),
]
let tls: [Target.Dependency] = [.product(name: "NIOSSL", package: "swift-nio-ssl")]
let certificates: [Target.Dependency] = [
    .product(name: "X509", package: "swift-certificates"),
    .product(name: "SwiftASN1", package: "swift-asn1"),
]
let grpc: [Target.Dependency] = [
    .product(name: "GRPCCore", package: "grpc-swift-2"),
    .product(name: "GRPCProtobuf", package: "grpc-swift-protobuf"),
    .product(name: "SwiftProtobuf", package: "swift-protobuf"),
]
let crypto: [Target.Dependency] = [.product(name: "Crypto", package: "swift-crypto")]
let yaml: [Target.Dependency] = [.product(name: "Yams", package: "Yams")]
let logging: [Target.Dependency] = [.product(name: "Logging", package: "swift-log")]
let recordedLogs: [Target.Dependency] = [.product(name: "InMemoryLogging", package: "swift-log")]

/// Links debug builds statically, so that they run where Swift is not installed. Release builds use `--static-swift-stdlib`.
func standalone(_ libraries: [String]) -> [LinkerSetting] {
    [.unsafeFlags(["-static-stdlib"], .when(configuration: .debug))]
        + libraries.map { .linkedLibrary($0, .when(configuration: .debug)) }
}
let foundationEssentials = ["_FoundationCShims", "_FoundationCollections", "swiftSynchronization"]
let foundation = foundationEssentials + ["CoreFoundation", "_FoundationICU", "stdc++"]

// Four programs and the modules that they share. A target imports only targets of its own program that are listed below it, and shared
// ones. Only `lab` also uses another program's: it creates machines with those of `machine`. All imports of a target are among its dependencies:
// see scripts/lint/imports.
let package = Package(
    name: "swarmlab",
    platforms: [.macOS(.v15)],
    products: [
        .executable(name: "machine", targets: ["machine"]),
        .executable(name: "lab", targets: ["lab"]),
        .executable(name: "swarmd", targets: ["swarmd"]),
        .executable(name: "swarm", targets: ["swarm"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-async-algorithms", from: "1.1.4"),
        // TrustRoots.swift uses an SPI, which any version may change.
        .package(url: "https://github.com/apple/swift-certificates", exact: "1.21.1"),
        .package(url: "https://github.com/apple/swift-crypto", from: "4.5.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-asn1", from: "1.7.4"),
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/apple/swift-nio-extras", from: "1.35.2"),
        .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
        // Without the default traits: one of them links all of Foundation and ICU into swarmd (30 MB).
        .package(url: "https://github.com/apple/swift-protobuf", from: "1.39.0", traits: []),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/grpc/grpc-swift-2", from: "2.4.3"),
        .package(url: "https://github.com/grpc/grpc-swift-nio-transport", from: "2.9.2"),
        .package(url: "https://github.com/grpc/grpc-swift-protobuf", from: "2.4.1"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
        .package(url: "https://github.com/swiftcsv/SwiftCSV", from: "0.10.0"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2"),
    ],
    targets: [
        // MARK: machine — docker-machine on libvirt/QEMU

        .executableTarget(
            name: "machine", dependencies: ["MachineCommands"], path: "Sources/Machine/Program", swiftSettings: settings,
            linkerSettings: standalone(foundation)),
        .target(
            name: "MachineCommands",
            dependencies: [
                "MachineCore", "MachineRegistry", "MachineHost", "MachineModel", "Processes", "GoTemplate", "GoFlags",
                "SwarmlabVersion", "Basics", "IPAddresses",
            ],
            path: "Sources/Machine/Commands", swiftSettings: settings),
        // Machines on libvirt: drivers, templates, disks, networks, provisioning, checkpoints.
        .target(
            name: "MachineCore",
            dependencies: [
                "MachineRegistry", "MachineFolders", "MachineHost", "MachineModel", "Migration", "Libvirt", "DockerAPI",
                "DockerAPIClient", "IPAddresses", "NameService", "Processes", "GoFlags", "GoTemplate", "Basics", "PortProbing",
                .product(name: "X509", package: "swift-certificates"), .product(name: "CryptoExtras", package: "swift-crypto"),
            ] + crypto + nio + logging,
            path: "Sources/Machine/Core", resources: scripts, swiftSettings: settings),
        // The machines' mirror of Docker Hub, with loaded images and stand-ins.
        .target(
            name: "MachineRegistry",
            dependencies: [
                "MachineHost", "MachineModel", "DockerAPI", "Processes", "Basics", "PortProbing",
                .product(name: "NIOHTTP1", package: "swift-nio"),
            ] + crypto + nio,
            path: "Sources/Machine/Registry", resources: scripts, swiftSettings: settings),
        // The SFTP server behind shared folders.
        .target(name: "MachineFolders", dependencies: nio, path: "Sources/Machine/Folders", swiftSettings: settings),
        // Files and processes on the host: the store, the image cache, locks. Knows nothing of libvirt's API.
        .target(
            name: "MachineHost", dependencies: ["MachineModel", "DockerAPI", "Processes", "Basics"] + crypto,
            path: "Sources/Machine/Host",
            swiftSettings: settings),
        // Errors, names, requests for machines, and their stored configuration.
        .target(
            name: "MachineModel", dependencies: ["DockerAPI", "GoTemplate", "IPAddresses"] + crypto,
            path: "Sources/Machine/Model", resources: [.embedInCode("systems.txt")], swiftSettings: settings),
        // QEMU's migration streams. They have a million records, so debug builds optimize this target, too.
        .target(name: "Migration", path: "Sources/Machine/Migration", swiftSettings: settings + [.unsafeFlags(["-O"])]),
        .target(name: "Libvirt", dependencies: ["CLibvirt"], path: "Sources/Machine/Libvirt", swiftSettings: settings),
        // libvirt's functions. The library is loaded when the first one is called.
        .target(
            name: "CLibvirt", path: "Sources/Machine/CLibvirt",
            cSettings: [.treatAllWarnings(as: .error, .when(configuration: .debug))]),

        // MARK: lab — clusters and scenarios from YAML

        .executableTarget(
            name: "lab", dependencies: ["LabCore", "LabCommands"], path: "Sources/Lab/Program", swiftSettings: settings,
            linkerSettings: standalone(foundation)),
        .target(
            name: "LabCommands",
            dependencies: [
                "LabPage", "LabClasses", "LabSurvival", "LabCore", "LabHosts", "LabCompose", "LabFile", "MachineCore",
                "MachineHost", "MachineModel", "GoFlags", "Processes", "SwarmlabVersion", "Basics",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ],
            path: "Sources/Lab/Commands", swiftSettings: settings),
        // The pages of labs and classes, for browsers.
        .target(
            name: "LabPage",
            dependencies: [
                "LabClasses", "LabCore", "LabFile", "MachineHost", "DockerAPI", "Processes", "HTTPFraming",
                .product(name: "NIOHTTP1", package: "swift-nio"), .product(name: "NIOWebSocket", package: "swift-nio"),
            ] + crypto + nio + tls,
            path: "Sources/Lab/Page", swiftSettings: settings),
        // A lab for each student, on one or several hosts.
        .target(
            name: "LabClasses",
            dependencies: [
                "LabCore", "LabHosts", "LabFile", "MachineCore", "MachineRegistry", "MachineHost", "MachineModel", "Processes",
                "Basics", "PortProbing",
                .product(name: "SwiftCSV", package: "SwiftCSV"),
            ] + crypto + nio,
            path: "Sources/Lab/Classes", resources: scripts, swiftSettings: settings),
        // `lab try --survive`: updates and faults for a stack, with advice and reports.
        .target(
            name: "LabSurvival",
            dependencies: [
                "LabCore", "LabHosts", "LabCompose", "LabFile", "MachineCore", "MachineHost", "MachineModel", "DockerAPI",
                "Processes", "Basics", .product(name: "NIOHTTP1", package: "swift-nio"),
            ] + crypto + nio + tls + yaml,
            path: "Sources/Lab/Survival", resources: scripts, swiftSettings: settings),
        // Labs on machines: their life cycle, steps, faults, checkpoints and lessons.
        .target(
            name: "LabCore",
            dependencies: [
                "LabCompose", "LabFile", "MachineCore", "MachineRegistry", "MachineHost", "MachineModel", "Libvirt", "DockerAPI",
                "DockerAPIClient", "IPAddresses", "Processes", "CSystemCalls", "Basics",
            ]
                + crypto + yaml + nio + tls,
            path: "Sources/Lab/Core", resources: scripts, swiftSettings: settings),
        // Other computers, through SSH.
        .target(
            name: "LabHosts",
            dependencies: ["LabFile", "MachineRegistry", "MachineHost", "MachineModel", "Processes", "Basics"] + crypto + yaml,
            path: "Sources/Lab/Hosts",
            resources: scripts, swiftSettings: settings),
        // Compose files, converted to stacks.
        .target(
            name: "LabCompose", dependencies: ["LabFile", "MachineModel", "Processes"] + yaml, path: "Sources/Lab/Compose",
            swiftSettings: settings),
        // The lab file and its meaning: machines, steps, kinds of faults and of expectations. Touches no machine.
        .target(
            name: "LabFile", dependencies: ["MachineModel", "Processes", "Basics", "IPAddresses"] + crypto + yaml,
            path: "Sources/Lab/File", resources: scripts,
            swiftSettings: settings, linkerSettings: [.linkedLibrary("_FoundationICU")]),

        // MARK: swarmd — the orchestrator in every machine

        .executableTarget(
            name: "swarmd",
            dependencies: [
                "SwarmGateway", "SwarmNodeRuntime", "DockerAPI", "SwarmlabVersion", "SwarmAgent", "Processes",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ] + nio + logging,
            path: "Sources/Swarmd/Program", swiftSettings: settings,
            linkerSettings: standalone(foundationEssentials)),
        // Init, join, leave and role changes of one node.
        .target(
            name: "SwarmNodeRuntime",
            dependencies: [
                "SwarmManager", "SwarmAgent", "SwarmGateway", "SwarmSupport", "Netlink", "DockerAPI", "IPAddresses", "SwarmModel",
                "SwarmRPC", "SwarmSecurity", "SwarmStore", "NFTables", "Processes", "Basics", "HTTPFraming", "PortProbing",
            ] + nio + logging,
            path: "Sources/Swarmd/Node", swiftSettings: settings),
        // The Docker Engine API: serves the swarm's endpoints, proxies the others to the engine.
        .target(
            name: "SwarmGateway",
            dependencies: [
                "DockerAPI", "DockerAPIClient", "DockerAPIServer", "SwarmModel", "SwarmSupport", "IPAddresses", "HTTPFraming",
                .product(name: "NIOHTTP1", package: "swift-nio"),
            ] + nio + tls + logging,
            path: "Sources/Swarmd/Gateway", swiftSettings: settings),
        .target(
            name: "SwarmManager",
            dependencies: [
                "Orchestration", "SwarmStore", "SwarmSecurity", "SwarmModel", "SwarmRPC", "SwarmSupport", "DockerAPI",
                "IPAddresses", "PortProbing", .product(name: "AsyncAlgorithms", package: "swift-async-algorithms"),
            ] + logging,
            path: "Sources/Swarmd/Manager", swiftSettings: settings),
        // Scheduling, reconciliation and updates, as pure functions.
        .target(
            name: "Orchestration",
            dependencies: ["SwarmModel", "DockerAPI", "IPAddresses", .product(name: "HeapModule", package: "swift-collections")],
            path: "Sources/Swarmd/Orchestration", swiftSettings: settings),
        .target(
            name: "SwarmStore",
            dependencies: [
                "SwarmSecurity", "SwarmSupport", "EtcdRPC", "DockerAPIClient", "Processes", "CSystemCalls",
                .product(name: "GRPCNIOTransportHTTP2Posix", package: "grpc-swift-nio-transport"),
                .product(name: "NIOConcurrencyHelpers", package: "swift-nio"),
            ] + nio + logging,
            path: "Sources/Swarmd/Store", swiftSettings: settings),
        // The part of etcd's API that the store uses.
        .target(
            name: "EtcdRPC", dependencies: grpc, path: "Sources/Swarmd/EtcdRPC", exclude: ["Protocol"], swiftSettings: settings),
        .target(
            name: "SwarmAgent",
            dependencies: [
                "DockerAPIClient", "SwarmSecurity", "SwarmModel", "SwarmRPC", "SwarmSupport", "NameService", "Netlink",
                "NFTables", "GoTemplate", "CMount", "CSystemCalls", "DockerAPI", "IPAddresses", "Processes", "Basics",
                .product(name: "NIOHTTP1", package: "swift-nio"),
            ] + nio + logging,
            path: "Sources/Swarmd/Agent", resources: scripts, swiftSettings: settings),
        .systemLibrary(name: "CMount", path: "Sources/Swarmd/CMount"),
        .target(
            name: "Netlink", dependencies: ["CNetlink", "SwarmModel", "IPAddresses"], path: "Sources/Swarmd/Network/Netlink",
            swiftSettings: settings),
        .systemLibrary(name: "CNetlink", path: "Sources/Swarmd/Network/CNetlink"),
        .target(
            name: "NFTables", dependencies: ["Processes"],
            path: "Sources/Swarmd/Network/NFTables", swiftSettings: settings),
        // The protocol between managers and agents: gRPC over mutual TLS.
        .target(
            name: "SwarmRPC",
            dependencies: [
                "IPAddresses", "SwarmSecurity", "SwarmSupport", "DockerAPI", "SwarmModel",
                .product(name: "GRPCNIOTransportHTTP2Posix", package: "grpc-swift-nio-transport"),
                .product(name: "NIOCertificateReloading", package: "swift-nio-extras"),
            ] + grpc + nio + tls + certificates,
            path: "Sources/Swarmd/RPC", exclude: ["Protocol"], swiftSettings: settings),
        .target(
            name: "SwarmSecurity",
            dependencies: ["SwarmModel", "DockerAPI", "IPAddresses", .product(name: "Crypto", package: "swift-crypto")]
                + certificates + tls,
            path: "Sources/Swarmd/Security", swiftSettings: settings),
        // The objects in the store.
        .target(
            name: "SwarmModel", dependencies: ["DockerAPI", "GoTemplate", "IPAddresses", "SwarmlabVersion"],
            path: "Sources/Swarmd/Model", swiftSettings: settings),
        // Timeouts and task executors, for all of swarmd.
        .target(name: "SwarmSupport", path: "Sources/Swarmd/Support", swiftSettings: settings),

        // MARK: swarm — classic Swarm, many engines as one Docker host

        .executableTarget(
            name: "swarm",
            dependencies: [
                "ClassicManager", "DockerAPI", "GoFlags", "GoTemplate", "IPAddresses", "Processes", "ClassicDiscovery",
                "ClassicScheduling", "DockerAPIClient", "DockerAPIServer", "Basics",
            ] + nio + logging,
            path: "Sources/Classic/Program", swiftSettings: settings, linkerSettings: standalone(foundationEssentials)),
        // The Docker Engine API of the whole cluster.
        .target(
            name: "ClassicManager",
            dependencies: [
                "ClassicDiscovery", "ClassicScheduling", "DockerAPI", "DockerAPIClient", "DockerAPIServer", "IPAddresses",
                "Basics", "HTTPFraming",
            ]
                + nio + tls + logging,
            path: "Sources/Classic/Manager", swiftSettings: settings),
        // Addresses of engines from lists, files and key-value stores.
        .target(
            name: "ClassicDiscovery",
            dependencies: ["DockerAPI", "DockerAPIClient", "IPAddresses", .product(name: "NIOHTTP1", package: "swift-nio")] + nio
                + tls,
            path: "Sources/Classic/Discovery", swiftSettings: settings),
        // Filters and strategies, as pure functions.
        .target(
            name: "ClassicScheduling", dependencies: ["DockerAPI"], path: "Sources/Classic/Scheduling", swiftSettings: settings),

        // MARK: Shared

        // Serves the Docker Engine API, and forwards requests to an engine byte for byte.
        .target(
            name: "DockerAPIServer",
            dependencies: [
                "DockerAPI", "DockerAPIClient", "HTTPFraming", .product(name: "NIOTLS", package: "swift-nio"),
                .product(name: "NIOConcurrencyHelpers", package: "swift-nio"),
            ] + nio + tls,
            path: "Sources/Shared/DockerAPIServer", swiftSettings: settings),
        // Requests to a Docker Engine, over a unix socket or TLS.
        .target(
            name: "DockerAPIClient",
            dependencies: [
                "DockerAPI", "IPAddresses", .product(name: "NIOHTTP1", package: "swift-nio"),
            ] + nio + tls,
            path: "Sources/Shared/DockerAPIClient", swiftSettings: settings),
        .target(name: "DockerAPI", path: "Sources/Shared/DockerAPI", swiftSettings: settings),
        .systemLibrary(name: "CSystemCalls", path: "Sources/Shared/CSystemCalls"),
        .target(
            name: "Processes", dependencies: [.product(name: "Subprocess", package: "swift-subprocess")],
            path: "Sources/Shared/Processes", swiftSettings: settings),
        // Go's text/template, for `--format` and the templates in service specs.
        .target(name: "GoTemplate", path: "Sources/Shared/GoTemplate", swiftSettings: settings),
        // The flag syntax of docker-machine and classic Swarm.
        .target(name: "GoFlags", dependencies: ["GoTemplate"], path: "Sources/Shared/GoFlags", swiftSettings: settings),
        // A DNS server, for containers and for closed networks.
        .target(
            name: "NameService", dependencies: ["IPAddresses"] + nio + logging, path: "Sources/Shared/NameService",
            swiftSettings: settings),
        // Heads and bodies of HTTP/1 messages, parsed and edited without changing their other bytes.
        .target(
            name: "HTTPFraming", dependencies: [.product(name: "NIOCore", package: "swift-nio")],
            path: "Sources/Shared/HTTPFraming",
            swiftSettings: settings),
        .target(
            name: "PortProbing", dependencies: ["IPAddresses"] + nio, path: "Sources/Shared/PortProbing", swiftSettings: settings),
        // Concurrent mapping, locks and durations.
        .target(name: "Basics", path: "Sources/Shared/Basics", swiftSettings: settings),
        .target(name: "IPAddresses", path: "Sources/Shared/IPAddresses", swiftSettings: settings),
        .target(name: "SwarmlabVersion", path: "Sources/Shared/Version", swiftSettings: settings),

        // MARK: Tests

        .testTarget(
            name: "MachineCommandsTests",
            dependencies: [
                "Checkout", "SeededRandom", "MachineCommands", "Processes", "SwarmlabVersion", "GoFlags", "GoTemplate",
                "MachineCore", "MachineHost", "MachineModel",
            ],
            path: "Tests/Machine/Commands",
            exclude: ["Golden"], swiftSettings: settings),
        .testTarget(
            name: "MachineCoreTests",
            dependencies: [
                "Checkout", "TestRequirements", "MachineCore", "MachineRegistry", "MachineFolders", "MachineHost", "MachineModel",
                "Migration", "Processes", "SeededRandom", "IPAddresses", "Libvirt", "Basics",
                .product(name: "Crypto", package: "swift-crypto"), .product(name: "NIOCore", package: "swift-nio"),
            ],
            path: "Tests/Machine/Core", exclude: ["Recorded"],
            swiftSettings: settings),
        .testTarget(
            name: "LibvirtTests", dependencies: ["TestRequirements", "Libvirt"], path: "Tests/Machine/Libvirt",
            swiftSettings: settings),

        .testTarget(
            name: "LabCommandsTests",
            dependencies: [
                "LabFakes", "LabCommands", "LabCore", "LabFile", "MachineCore", "MachineHost", "MachineModel", "Processes",
            ],
            path: "Tests/Lab/Commands", swiftSettings: settings),
        .testTarget(
            name: "LabPageTests", dependencies: ["LabFakes", "LabPage", "LabClasses", "LabCore", "LabFile", "Processes"],
            path: "Tests/Lab/Page", swiftSettings: settings),
        .testTarget(
            name: "LabClassesTests",
            dependencies: [
                "Checkout", "LabCoreTests", "LabFakes", "LabClasses", "LabCore", "LabHosts", "LabFile", "MachineHost",
                "Processes",
            ],
            path: "Tests/Lab/Classes", exclude: ["Recorded"], swiftSettings: settings),
        .testTarget(
            name: "LabCoreTests",
            dependencies: [
                "Checkout", "LabFakes", "SeededRandom", "LabCore", "LabFile", "MachineHost", "MachineModel", "DockerAPI",
                "Processes", "Basics",
            ],
            path: "Tests/Lab/Core", exclude: ["Recorded"], swiftSettings: settings),
        .testTarget(
            name: "LabHostsTests", dependencies: ["LabFakes", "LabHosts", "LabFile", "Processes"], path: "Tests/Lab/Hosts",
            swiftSettings: settings),
        .testTarget(
            name: "LabSurvivalTests",
            dependencies: [
                "Checkout", "LabFakes", "LabSurvival", "LabCore", "LabCompose", "LabFile", "MachineHost", "MachineModel",
                "DockerAPI", "Processes",
            ] + nio,
            path: "Tests/Lab/Survival", exclude: ["Recordings/Recorded"], swiftSettings: settings),
        .testTarget(
            name: "LabComposeTests", dependencies: ["LabFakes", "LabCompose", "LabFile"], path: "Tests/Lab/Compose",
            swiftSettings: settings),
        .testTarget(
            name: "LabFileTests", dependencies: ["Checkout", "LabFakes", "SeededRandom", "LabFile", "MachineModel"],
            path: "Tests/Lab/File",
            exclude: ["Recorded"], swiftSettings: settings),

        .testTarget(
            name: "SwarmGatewayTests",
            dependencies: [
                "Checkout", "SeededRandom", "SwarmGateway", "SwarmModel", "DockerAPI", "DockerAPIServer", "IPAddresses",
                "HTTPFraming",
            ],
            path: "Tests/Swarmd/Gateway",
            swiftSettings: settings),
        .testTarget(
            name: "SwarmManagerTests",
            dependencies: [
                "Checkout", "SeededRandom", "SwarmManager", "SwarmAgent", "SwarmNodeRuntime", "SwarmRPC", "SwarmStore", "Netlink",
                "DockerAPI", "IPAddresses", "Orchestration", "Processes", "SwarmGateway", "SwarmModel", "SwarmSecurity",
                "SwarmSupport", "MemoryStore",
            ]
                + recordedLogs,
            path: "Tests/Swarmd/Manager", exclude: ["Upgrades/Recorded"], swiftSettings: settings),
        .testTarget(
            name: "OrchestrationTests",
            dependencies: ["SeededRandom", "Orchestration", "DockerAPI", "IPAddresses", "SwarmModel"],
            path: "Tests/Swarmd/Orchestration",
            swiftSettings: settings),
        .testTarget(
            name: "SwarmStoreTests", dependencies: ["SwarmStore", "Processes", "EtcdRPC", "MemoryStore"],
            path: "Tests/Swarmd/Store",
            swiftSettings: settings),
        .testTarget(
            name: "SwarmAgentTests",
            dependencies: [
                "TestRequirements", "DockerAPIClient", "NetworkNamespaces", "SwarmAgent", "SwarmModel", "SwarmRPC", "DockerAPI",
                "IPAddresses", "NFTables", "NameService", "Netlink", "SwarmSecurity",
                .product(name: "NIOHTTP1", package: "swift-nio"),
            ] + nio + logging + recordedLogs,
            path: "Tests/Swarmd/Agent", swiftSettings: settings),
        .testTarget(
            name: "NetlinkTests",
            dependencies: [
                "TestRequirements", "NetworkNamespaces", "SeededRandom", "CNetlink", "Netlink", "SwarmModel", "IPAddresses",
            ],
            path: "Tests/Swarmd/Network/Netlink", swiftSettings: settings),
        .testTarget(
            name: "NFTablesTests", dependencies: ["TestRequirements", "NFTables"], path: "Tests/Swarmd/Network/NFTables",
            swiftSettings: settings),
        .testTarget(
            name: "SwarmRPCTests",
            dependencies: ["SeededRandom", "SwarmRPC", "SwarmModel", "DockerAPI", "IPAddresses", "SwarmSecurity"] + grpc,
            path: "Tests/Swarmd/RPC", swiftSettings: settings),
        .testTarget(
            name: "SwarmSecurityTests", dependencies: ["SeededRandom", "SwarmSecurity", "SwarmModel", "DockerAPI"],
            path: "Tests/Swarmd/Security", swiftSettings: settings),
        .testTarget(
            name: "SwarmModelTests", dependencies: ["SwarmModel", "IPAddresses"], path: "Tests/Swarmd/Model",
            swiftSettings: settings),
        .testTarget(
            name: "SwarmSupportTests", dependencies: ["SwarmSupport"], path: "Tests/Swarmd/Support", swiftSettings: settings),

        .testTarget(
            name: "ClassicManagerTests",
            dependencies: ["ClassicDiscovery", "ClassicManager", "DockerAPI", "DockerAPIServer", "IPAddresses"] + recordedLogs,
            path: "Tests/Classic/Manager", swiftSettings: settings),
        .testTarget(
            name: "ClassicSchedulingTests", dependencies: ["ClassicScheduling"], path: "Tests/Classic/Scheduling",
            swiftSettings: settings),
        .testTarget(
            name: "ClassicDiscoveryTests", dependencies: ["Checkout", "ClassicDiscovery", "IPAddresses"] + nio,
            path: "Tests/Classic/Discovery",
            exclude: ["Recorded"], swiftSettings: settings),

        .testTarget(
            name: "NameServiceTests", dependencies: ["SeededRandom", "NameService", "IPAddresses"] + nio,
            path: "Tests/Shared/NameService", swiftSettings: settings),
        .testTarget(name: "BasicsTests", dependencies: ["Basics"], path: "Tests/Shared/Basics", swiftSettings: settings),
        .testTarget(name: "GoFlagsTests", dependencies: ["GoFlags"], path: "Tests/Shared/GoFlags", swiftSettings: settings),
        .testTarget(
            name: "ProcessesTests", dependencies: ["Processes"], path: "Tests/Shared/Processes", swiftSettings: settings),
        .testTarget(
            name: "DockerAPIClientTests", dependencies: ["DockerAPIClient"] + nio, path: "Tests/Shared/DockerAPIClient",
            swiftSettings: settings),
        .testTarget(
            name: "IPAddressesTests", dependencies: ["IPAddresses"], path: "Tests/Shared/IPAddresses", swiftSettings: settings),
        .testTarget(
            name: "DockerAPITests", dependencies: ["Checkout", "DockerAPI"], path: "Tests/Shared/DockerAPI",
            exclude: ["Recorded"],
            swiftSettings: settings),
        .testTarget(
            name: "GoTemplateTests", dependencies: ["SeededRandom", "GoTemplate", "IPAddresses"], path: "Tests/Shared/GoTemplate",
            swiftSettings: settings),

        // Swarms of network namespaces, each with a real engine, driven by the docker CLI.
        .testTarget(
            name: "EndToEndTests", dependencies: ["Checkout", "TestRequirements", "SeededRandom", "Processes", "IPAddresses"],
            path: "Tests/EndToEnd",
            swiftSettings: settings),

        .target(name: "Checkout", path: "Tests/Support/Checkout", swiftSettings: settings),
        .target(name: "SeededRandom", path: "Tests/Support/SeededRandom", swiftSettings: settings),
        .target(name: "TestRequirements", path: "Tests/Support/TestRequirements", swiftSettings: settings),
        .target(name: "MemoryStore", dependencies: ["SwarmStore"], path: "Tests/Support/MemoryStore", swiftSettings: settings),
        // Machines and swarms in memory.
        .target(
            name: "LabFakes",
            dependencies: ["LabCore", "LabFile", "MachineRegistry", "MachineHost", "MachineModel", "DockerAPI", "Processes"],
            path: "Tests/Support/LabFakes",
            swiftSettings: settings),
        .target(
            name: "NetworkNamespaces", dependencies: ["CNetlink"], path: "Tests/Support/NetworkNamespaces",
            swiftSettings: settings),

        .executableTarget(
            name: "bench-scheduler", dependencies: ["Orchestration", "DockerAPI", "SwarmModel"], path: "Benchmarks/Scheduling",
            swiftSettings: settings),
        .executableTarget(
            name: "simulated-nodes",
            dependencies: ["SwarmAgent", "SwarmRPC", "SwarmSecurity", "DockerAPI"] + grpc + nio + tls + logging,
            path: "Benchmarks/SimulatedNodes", swiftSettings: settings),
    ]
)

// `make build` compiles the four programs side by side, which SwiftPM does only for a whole package.
if Context.environment["SWARMLAB_PROGRAMS_ONLY"] != nil {
    package.targets.removeAll { $0.path?.hasPrefix("Sources/") != true }
}
