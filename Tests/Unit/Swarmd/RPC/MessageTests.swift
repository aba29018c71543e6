import Foundation
import IPAddresses
import SeededRandom
import SwarmModel
import SwiftProtobuf
import Testing

@testable import DockerAPI
@testable import SwarmRPC

/// Encodes values as protocol buffers and decodes them again.
@Suite struct MessageTests {
    private let time = Timestamp(nanoseconds: 1_795_252_502_000_000_001)

    private func transmitted<Message: SwiftProtobuf.Message>(_ message: Message) throws -> Message {
        try Message(serializedBytes: try message.serializedBytes() as [UInt8])
    }

    private func transmitted(_ assignments: Assignments) throws -> Assignments {
        var received = Assignments(isComplete: false)
        for message in try assignments.wire() { try received.append(try transmitted(message)) }
        return received
    }

    @Test(arguments: TaskState.allCases) func `a task's status survives transmission`(_ state: TaskState) throws {
        let plain = TaskReport(taskID: "t1", status: .init(state: state, timestamp: time, message: "started"))
        let full = TaskReport(
            taskID: "t2",
            status: .init(
                state: state, timestamp: time, message: "finished", error: "task: non-zero exit (1)",
                container: SwarmTask.ContainerStatus(id: "c1", pid: 0, exitCode: 1),
                ports: [PortConfig(transport: "tcp", target: 80, published: 32_768, publishMode: "host")]))
        for report in [plain, full] {
            #expect(try TaskReport(transmitted(report.wire)) == report)
        }
    }

    @Test func `a node's report survives transmission`() throws {
        let description = SwarmNode.Description(
            hostname: "n1", platform: .init(architecture: "x86_64", os: "linux"),
            resources: .init(
                nanoCPUs: 4_000_000_000, memoryBytes: 8 << 30,
                generic: [
                    GenericResource(named: .init(kind: "gpu", value: "gpu-1")),
                    GenericResource(discrete: .init(kind: "ssd", value: 3)),
                ]),
            engine: .init(
                version: "20.10.24", labels: ["zone": "a", "empty": ""], plugins: [.init(kind: "Network", name: "overlay")]),
            tlsInfo: TLSInfo(trustRoot: "PEM", issuerSubject: "c3ViamVjdA==", issuerPublicKey: "a2V5"))
        let full = NodeReport(
            description: description, address: HostPort(host: "10.77.0.1", port: 2377), isServing: true,
            dataPath: IPAddress("10.78.0.1"),
            tunnelKey: Array(1...32))
        let minimal = NodeReport(description: .init(), isServing: false)
        for report in [full, minimal] {
            #expect(try NodeReport(transmitted(report.wire)) == report)
        }
    }

    @Test func `a desired node state survives transmission`() throws {
        let state = DesiredNodeState(
            role: .manager, renewsCertificate: true, managers: ["n1": "10.77.0.1:2377", "n2": "10.77.0.2:2377"], roots: "PEM")
        #expect(DesiredNodeState(try transmitted(state.wire)) == state)
    }

    private var networkChanges: NetworkChanges {
        var changes = NetworkChanges()
        changes.networks = [
            NetworkAssignment(
                id: "net1", name: "front", vni: 4097, dataPathPort: 4789, subnet: "10.0.1.0/24", gateway: "10.0.1.1",
                address: "10.0.1.4/24", mtu: 1400, isInternal: true, isEncrypted: true, isIngress: true,
                options: ["encrypted": ""],
                details: .init(createdAt: time, labels: [:], isAttachable: true, range: "10.0.1.128/25")),
            NetworkAssignment(
                id: "net2", name: "back", vni: 4098, dataPathPort: 4789, subnet: "10.0.2.0/24", gateway: "10.0.2.1",
                address: "10.0.2.4/24", details: .init(createdAt: time, labels: nil, isAttachable: false, range: nil)),
        ]
        changes.peers = [
            PeerAssignment(
                networkID: "net1", nodeID: "n1", underlay: "10.77.0.1", address: "10.0.1.4/24", isReady: true, tunnelKey: "a2V5"),
            PeerAssignment(networkID: "net2", nodeID: "n1", underlay: "10.77.0.1", address: "10.0.2.4/24", isReady: false),
        ]
        changes.endpoints = [
            EndpointAssignment(
                networkID: "net1", taskID: "t1", taskName: "web.1.t1", serviceID: "s1", serviceName: "web", aliases: ["www"],
                addresses: ["10.0.1.5/24"], nodeID: "n1", nameservers: ["9.9.9.9"], isReady: true),
            EndpointAssignment(
                networkID: "net2", taskID: "t2", taskName: "shell", serviceID: "", serviceName: "", addresses: ["10.0.2.5/24"],
                nodeID: "n1", isReady: false),
        ]
        changes.services = [
            ServiceAssignment(
                networkID: "net1", id: "s1", name: "web", aliases: ["www"], mode: "vip", virtualIP: "10.0.1.2/24",
                ports: [PortConfig(name: "http", transport: "tcp", target: 80, published: 8080, publishMode: "ingress")],
                keepsClientAddress: true),
            ServiceAssignment(networkID: "net2", id: "s2", name: "db", mode: "dnsrr", ports: [PortConfig(target: 5432)]),
        ]
        changes.removedNetworks = ["net3"]
        changes.removedPeers = [.init("net3", "n1")]
        changes.removedEndpoints = [.init("net3", "t3")]
        changes.removedServices = [.init("net3", "s3")]
        return changes
    }

    private var assignments: Assignments {
        let service = Service(
            id: "s1", now: time, spec: ServiceSpec(name: "web", taskTemplate: TaskSpec(container: ContainerSpec(image: "nginx"))))
        var assignments = Assignments(isComplete: true)
        assignments.tasks = [TaskRecord(id: "t1", now: time, service: service, slot: 1, nodeID: "n1", desiredState: .running)]
        assignments.data = [
            TaskData(.secret, id: "d1", now: time, name: "password", labels: [:], data: "aGk="),
            TaskData(.config, id: "d2", now: time, name: "settings", labels: ["a": "b"], data: "aGk="),
        ]
        assignments.removedTasks = ["t3"]
        assignments.removedSecrets = ["d3"]
        assignments.removedConfigs = ["d4"]
        assignments.network = networkChanges
        return assignments
    }

    @Test func `assignments survive transmission`() throws {
        #expect(try transmitted(assignments) == assignments)
    }

    @Test func `unknown and oversized values are refused`() {
        #expect(throws: MalformedMessage("the state of a task", 100)) {
            try TaskReport(.with { $0.state = .UNRECOGNIZED(100) })
        }
        #expect(throws: MalformedMessage("a port number", 65_536)) {
            try TaskReport(.with { $0.ports = [.with { $0.published = 65_536 }] })
        }
        #expect(throws: MalformedMessage("the length of a WireGuard key", 33)) {
            try NodeReport(.with { $0.tunnelKey = .init(repeating: 0, count: 33) })
        }
        for text in ["localhost", "10.77.0.1", "10.77.0.1:2377\n", "::1\n}", "fe80::1%eth0"] {
            #expect(throws: MalformedMessage("an address of a node", "no IP address")) {
                try NodeReport(.with { $0.address = text })
            }
        }
        for text in ["localhost", "10.77.0.1:2377", "::1\n}", "fe80::1%eth0"] {
            #expect(throws: MalformedMessage("an address of a node", "no IP address")) {
                try NodeReport(.with { $0.dataPath = text })
            }
        }
        #expect(throws: MalformedMessage("a VXLAN network identifier", 1 << 24)) {
            try NetworkAssignment(.with { $0.vni = 1 << 24 })
        }
        #expect(throws: (any Error).self) {
            var received = Assignments(isComplete: false)
            try received.append(.with { $0.tasks = [.init("{}".utf8)] })
        }
        #expect(DesiredNodeState(.with { $0.role = "king" }) == nil)
    }

    /// The report of a node that describes itself like this.
    private func reportOfNode(_ describe: (inout WireNodeDescription) -> Void) throws -> NodeReport {
        try NodeReport(.with { $0.node = .with(describe) })
    }

    @Test func `long and forged texts are cut and cleaned`() throws {
        #expect("a\u{1B}[2J\nb\u{9B}é".bounded(to: 9) == "a [2J b ")
        #expect("web.1".bounded(to: 5) == "web.1")
        let long = String(repeating: "/", count: 1 << 20)
        let task = try TaskReport(.with { ($0.message, $0.error, $0.container.id) = (long, long, long) })
        #expect("\(task)".utf8.count < 10_000)
        #expect(try TaskReport(.with { $0.timestamp = .min }).status.timestamp == Timestamp(nanoseconds: 0))
        let report = try reportOfNode {
            $0.hostname = long
            $0.engine.plugins = .init(repeating: .with { $0.name = String(repeating: "/", count: 4096) }, count: 1000)
            $0.tlsInfo.trustRoot = long
        }
        #expect("\(report)".utf8.count < 200_000)
    }

    @Test func `a node's resources can be added up`() throws {
        let resources = try reportOfNode {
            $0.resources.nanoCpus = .min
            $0.resources.memoryBytes = .max
            $0.resources.generic = .init(repeating: .with { $0.discrete = .max }, count: 1000)
        }.description.resources
        #expect(resources?.nanoCPUs == 0)
        let sum = (resources?.generic ?? []).reduce(resources?.memoryBytes ?? 0) { $0 + ($1.discrete?.value ?? 0) }
        #expect(sum > 0)
    }

    @Test func `a client's address is parsed`() {
        for (text, address) in [
            ("ipv4:192.168.99.101:41234", "192.168.99.101"), ("ipv6:[fe80::1%eth0]:41234", "fe80::1"),
            ("ipv6:[::ffff:10.0.0.1]:2", "10.0.0.1"), ("unix:/run/socket", nil),
        ] {
            #expect(IPAddress(peer: text) == address.flatMap { IPAddress($0) })
        }
    }

    /// Corrupts valid messages at random. Decoding may fail or return other values, but must not crash.
    @Test func `corrupted messages do not crash the receiver`() throws {
        var random = SeededRandom(seed: 2377)
        let messages = try assignments.wire().map { try $0.serializedBytes() as [UInt8] }
        let valid = try #require(messages.first)
        for _ in 0..<2000 {
            var bytes = valid
            for _ in 0..<Int.random(in: 1...4, using: &random) {
                bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: .min ... .max, using: &random)
            }
            guard let message = try? WireAssignments(serializedBytes: bytes) else { continue }
            var received = Assignments(isComplete: false)
            try? received.append(message)
        }
    }
}
