import DockerAPI
import Foundation
import GRPCCore
import NIOPosix
import NIOSSL
import SeededRandom
import SwarmAgent
import SwarmModel
import SwarmRPC
import SwarmSecurity
import SwarmStore
import Testing

@testable import SwarmManager
@testable import SwarmNodeRuntime

/// Nodes with valid certificates and bad intentions, on the real protocol.
///
/// Workers must not change what other nodes learn, or stop what others get. Removed nodes must not read or write anything.
@Suite(.timeLimit(.minutes(5)))
struct HostileNodeTests {
    /// A swarm with an honest worker and a hostile one. Each has a task of the service `web`, with a secret.
    struct Scene: Sendable {
        let swarm: RunningManager
        let honest: HandmadeNode
        let victim: HandmadeSession
        let hostile: HandmadeNode
        let attacker: HandmadeSession

        init() async throws {
            swarm = try await RunningManager()
            (honest, hostile) = (try await swarm.join(), try await swarm.join())
            (victim, attacker) = (honest.connect(), hostile.connect())
            victim.send(honest.report { $0.tunnelKey = Data(repeating: 7, count: 32) })
            let id = honest.id
            try await swarm.node(id) { $0.state == .ready && $0.tunnelKey != nil }
            let secret = try await swarm.manager.control.createData(
                .secret, SwarmDataSpec(name: "password", data: Data("swordfish".utf8).base64EncodedString()))
            try await start("web") { $0.taskTemplate.container?.secrets = [ControlFixture.secret(secret, "password")] }
            for session in [victim, attacker] { try await session.wait(for: "task of web") { $0.tasks.count == 1 } }
            let task = victimTask
            victim.send(.with { $0.statuses.statuses = [.with { ($0.taskID, $0.state) = (task, .running) }] })
            try await eventually("running task") { try await state(of: task) == .running }
        }

        var victimTask: String { victim.knowledge.tasks.keys.first ?? "" }
        var attackerTask: String { attacker.knowledge.tasks.keys.first ?? "" }

        func state(of task: String) async throws -> TaskState? {
            try await swarm.objects.tasks().first { $0.value.id == task }?.value.status.state
        }

        /// Creates a service with a task on every node.
        func start(_ name: String, _ change: (inout ServiceSpec) -> Void = { _ in }) async throws {
            _ = try await swarm.manager.control.createService(
                ControlFixture.spec(name) {
                    $0.mode = ServiceMode(global: .init())
                    change(&$0)
                })
        }

        /// The knowledge of the honest node, except about the hostile one.
        var told: HandmadeSession.Knowledge {
            var knowledge = victim.knowledge
            knowledge.peers = knowledge.peers.filter { $0.key.member != hostile.id }
            return knowledge
        }

        /// Carries out an attack, and checks that the honest node does not notice.
        func withstands(_ attack: (Scene) async throws -> Void) async throws {
            try await victim.wait(for: "peers") { $0.peers.values.contains { $0.nodeID == honest.id && $0.isReady } }
            let (before, node, task) = (told, try await swarm.node(honest.id), victimTask)
            try await attack(self)
            // The leader handles messages in order, and new work still reaches the honest node.
            try await start("next")
            try await victim.wait(for: "task of the next service") { $0.tasks.count == 2 }
            var after = told
            after.tasks = after.tasks.filter { before.tasks[$0.key] != nil }
            #expect(after == before)
            #expect(try await swarm.node(honest.id) == node)
            #expect(try await state(of: task) == .running)
            // The store refuses large values, and would hold up everything else.
            let entries = try await swarm.objects.store.read(prefix: "").entries
            #expect(entries.allSatisfy { $0.value.count < 1 << 18 })
        }
    }

    struct Attack: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let run: @Sendable (Scene) async throws -> Void

        init(_ name: String, _ run: @escaping @Sendable (Scene) async throws -> Void) {
            (testDescription, self.run) = (name, run)
        }

        /// An attack with one report.
        static func report(_ name: String, isRefused: Bool = false, _ change: @escaping @Sendable (inout WireNodeReport) -> Void)
            -> Attack
        {
            Attack(name) { scene in
                scene.attacker.send(scene.hostile.report(change))
                if isRefused { #expect(await scene.attacker.end()?.code == .invalidArgument) }
            }
        }
    }

    static let attacks: [Attack] = [
        .report("another node's address") { ($0.address, $0.dataPath) = ("10.77.0.12:2377", "10.77.0.12") },
        .report("rules for the firewall", isRefused: true) { $0.dataPath = "::1\n}\n}\ntable inet evil {\nset zz {" },
        .report("an address with a scope", isRefused: true) { $0.dataPath = "fe80::1%eth0" },
        .report("a name instead of an address", isRefused: true) { $0.address = "localhost:2377" },
        .report("a huge description") { report in
            report.node.hostname = String(repeating: "/", count: 1 << 19)
            report.node.engine.labels = Dictionary(
                uniqueKeysWithValues: (0..<4000).map { ("label \($0)", String(repeating: "x", count: 100)) })
        },
        .report("another node's WireGuard key") { $0.tunnelKey = Data(repeating: 7, count: 32) },
        Attack("the state of another node's task") { scene in
            let task = scene.victimTask
            scene.attacker.send(.with { $0.statuses.statuses = [.with { ($0.taskID, $0.state) = (task, .failed) }] })
        },
        Attack("a huge error") { scene in
            let task = scene.attackerTask
            scene.attacker.send(
                .with {
                    $0.statuses.statuses = [
                        .with { ($0.taskID, $0.state, $0.error) = (task, .running, String(repeating: "/", count: 1 << 20)) }
                    ]
                })
            try await eventually("the task's state") { try await scene.state(of: task) == .running }
        },
        .report("absurd resources") { report in
            report.node.resources.nanoCpus = .min
            report.node.resources.generic = .init(repeating: .with { $0.discrete = .max }, count: 2)
        },
        Attack("a time long ago") { scene in
            let task = scene.attackerTask
            scene.attacker.send(
                .with { $0.statuses.statuses = [.with { ($0.taskID, $0.state, $0.timestamp) = (task, .running, .min) }] })
            try await eventually("the task's state") { try await scene.state(of: task) == .running }
        },
        Attack("an unknown state") { scene in
            scene.attacker.send(.with { $0.statuses.statuses = [.with { $0.state = .UNRECOGNIZED(5) }] })
            #expect(await scene.attacker.end()?.code == .invalidArgument)
        },
        Attack("a message that is too large") { scene in
            scene.attacker.send([UInt8](repeating: 0, count: 5 << 20))
            #expect(await scene.attacker.end() != nil)
        },
        Attack("text that is not UTF-8") { scene in
            // A report with the address FF FE.
            scene.attacker.send([0x0A, 4, 0x12, 2, 0xFF, 0xFE])
            #expect(await scene.attacker.end() != nil)
        },
        Attack("thousands of reports") { scene in
            for number in 0..<3000 { scene.attacker.send(scene.hostile.report { $0.node.hostname = "\(number)" }) }
        },
        Attack("calls for managers") { scene in
            let codes = [
                await scene.hostile.refusal { try await WireMembership.Client(wrapping: $0).join(.init()) },
                await scene.hostile.refusal { try await WireMembership.Client(wrapping: $0).confirm(.init()) },
                await scene.hostile.refusal { client in
                    try await WireLogs.Client(wrapping: client).readLogs(.with { $0.serviceID = "web" }) { response in
                        for try await _ in response.messages {}
                    }
                },
            ]
            #expect(codes == [.permissionDenied, .permissionDenied, .permissionDenied])
        },
        Attack("a container with too many names") { scene in
            _ = try await scene.swarm.manager.control.createNetwork(
                NetworkCreateRequest(name: "lab", driver: "overlay", isAttachable: true))
            let code = await scene.hostile.refusal { client in
                let names = [String](repeating: "db", count: 100_000)
                return try await WireAttachments.Client(wrapping: client).attach(
                    .with { ($0.network, $0.aliases) = ("lab", names) })
            }
            #expect(code == .invalidArgument)
        },
    ]

    @Test(arguments: attacks) func `a worker cannot affect other nodes`(_ attack: Attack) async throws {
        try await Scene().withstands(attack.run)
    }

    /// Sends valid messages with random changes, and starts a new session whenever one is refused.
    @Test func `corrupted messages affect no other node`() async throws {
        print("corrupted messages: repeat with SEED=\(Seeds.first)")
        var random = SeededRandom(seed: Seeds.first)
        let scene = try await Scene()
        let report = scene.hostile.report {
            ($0.address, $0.dataPath, $0.tunnelKey) = ("127.0.0.1:2377", "127.0.0.1", Data(repeating: 9, count: 32))
        }
        let tasks = [scene.attackerTask, scene.victimTask]
        let statuses = WireAgentMessage.with {
            $0.statuses.statuses = tasks.map { task in
                .with {
                    ($0.taskID, $0.state, $0.message, $0.container.id) = (task, .running, "started", "c1")
                    $0.ports = [.with { ($0.target, $0.published, $0.mode) = (80, 8080, "host") }]
                }
            }
        }
        let valid = [try report.serializedBytes() as [UInt8], try statuses.serializedBytes()]
        var messages: [[UInt8]] = []
        for _ in 0..<400 {
            var bytes = valid[Int.random(in: valid.indices, using: &random)]
            for _ in 0..<Int.random(in: 1...3, using: &random) {
                bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: .min ... .max, using: &random)
            }
            messages.append(bytes)
        }
        try await scene.withstands { scene in
            for part in stride(from: 0, to: messages.count, by: 20) {
                let session = HandmadeSession(scene.hostile)
                for message in messages[part..<part + 20] { session.send(message) }
                session.send([0xFF])
                #expect(await session.end() != nil)
            }
        }
    }

    @Test func `a worker's address is the one it connects from`() async throws {
        let swarm = try await RunningManager()
        let node = try await swarm.join(dataPath: "10.78.0.9")
        // The report of `connect` names no data path, which would give that address up.
        let session = HandmadeSession(node)
        func report(_ name: String, dataPath: String) async throws -> Node {
            session.send(
                node.report { ($0.node.hostname, $0.address, $0.dataPath) = (name, "10.77.0.13:2377", dataPath) })
            try await swarm.node(node.id) { $0.description.hostname == name }
            return try await swarm.node(node.id)
        }
        // The address that it named when it joined remains available for overlay traffic.
        let first = try await report("one", dataPath: "10.78.0.9")
        #expect(first.address == "127.0.0.1" && first.dataPathAddress == "10.78.0.9")
        let second = try await report("two", dataPath: "10.77.0.13")
        #expect(second.address == "127.0.0.1" && second.dataPathAddress == nil)
        await #expect(throws: RPCError.self) { try await swarm.join(dataPath: "10.78.0.9\n") }
    }

    @Test func `a node that repeats its request to join is one node`() async throws {
        let (swarm, key) = (try await RunningManager(), NodeKey())
        let request = (key, try key.signingRequest())
        let node = try await swarm.join(request: request)
        // The first response was lost.
        #expect(try await swarm.join(request: request).id == node.id)
        #expect(try await swarm.join().id != node.id)
        #expect(try await swarm.objects.nodes().count == 3)
        // An old request makes no managers, and is useless once the node has joined.
        await #expect(throws: RPCError.self) { try await swarm.join(.manager, request: request) }
        let session = node.connect()
        session.send(node.report())
        try await swarm.node(node.id) { $0.state == .ready }
        await #expect(throws: RPCError.self) { try await swarm.join(request: request) }
    }

    @Test func `a removed node reads and writes nothing`() async throws {
        let scene = try await Scene()
        let (node, session) = (scene.hostile, scene.attacker)
        try await scene.swarm.manager.control.removeNode(node.id, force: true)
        #expect(await session.end()?.code == .notFound)
        let codes = [
            await HandmadeSession(node).end()?.code,
            await node.refusal { try await WireDispatcher.Client(wrapping: $0).leave(.init()) },
            await node.refusal { client in
                try await WireDispatcher.Client(wrapping: client).publishLogs {
                    try await $0.write(.with { $0.subscription = "s" })
                }
            },
            await node.refusal { try await WireAttachments.Client(wrapping: $0).attach(.with { $0.network = "ingress" }) },
            await node.refusal { try await WireAttachments.Client(wrapping: $0).detach(.init()) },
            await node.refusal { try await WireCertificateAuthority.Client(wrapping: $0).getRootCertificate(.init()) },
            await node.refusal { client in
                let request = try NodeKey().signingRequest()
                return try await WireCertificateAuthority.Client(wrapping: client).issueNodeCertificate(
                    .with { $0.signingRequest = request })
            },
        ]
        #expect(codes == [RPCError.Code?](repeating: .notFound, count: codes.count))
        #expect(try await scene.swarm.objects.node(node.id) == nil)
        #expect(scene.swarm.warnings.count { $0.contains("not part of this swarm") } == 1)
    }

    /// Its tasks run elsewhere then.
    @Test func `a node with a damaged record stops its tasks`() async throws {
        let scene = try await Scene()
        var transaction = Transaction()
        transaction.put(StoreKey.node(scene.honest.id), Data([0x7b]))
        try await scene.swarm.objects.commit(transaction)
        _ = await scene.victim.end()
        let session = scene.honest.connect()
        try await session.wait(for: "an empty list of tasks") { $0.isComplete && $0.tasks.isEmpty }
        // It can be removed like any other node.
        try await scene.swarm.manager.control.removeNode(scene.honest.id, force: true)
        #expect(await session.end()?.code == .notFound)
    }

    @Test func `a demoted manager reads no more logs`() async throws {
        let swarm = try await RunningManager()
        let node = try await swarm.join(.manager)
        @Sendable func read() async -> RPCError.Code? {
            await node.refusal { client in
                try await WireLogs.Client(wrapping: client).readLogs(.with { ($0.serviceID, $0.follow) = ("web", true) }) {
                    response in
                    for try await _ in response.messages {}
                }
            }
        }
        async let reader = read()
        try await eventually("reader") { swarm.manager.leaderTerm.current?.logs.subscriptions().count == 1 }
        try await swarm.objects.changeNode(node.id) { node in
            var node = node
            (node.role, node.spec.role) = (.worker, "worker")
            return node
        }
        #expect(await reader == .permissionDenied)
        #expect(await read() == .permissionDenied)
    }

    @Test func `log lines of other nodes' tasks are dropped`() async throws {
        let scene = try await Scene()
        let (hostile, tasks) = (scene.hostile, [scene.attackerTask, scene.victimTask])
        let service = try await scene.swarm.objects.tasks().first?.value.serviceID ?? ""
        let (lines, output) = AsyncStream<LogLine>.makeStream()
        let tls = try ClientTLS.node(hostile.credentials)
        let reader = Task {
            try await scene.swarm.manager.logs(
                LogSelection(.service(service), follows: true, output: true, errors: true), tls: tls,
                group: MultiThreadedEventLoopGroup.singleton
            ) { for line in $0 { output.yield(line) } }
        }
        defer { reader.cancel() }
        try await scene.attacker.wait(for: "subscription") { !$0.subscriptions.isEmpty }
        let subscription = scene.attacker.knowledge.subscriptions[0]
        try await hostile.call { client in
            _ = try await WireDispatcher.Client(wrapping: client).publishLogs { writer in
                for task in tasks.reversed() {
                    try await writer.write(
                        .with { batch in
                            batch.subscription = subscription
                            batch.lines = [.with { ($0.taskID, $0.text) = (task, Data("hello".utf8)) }]
                        })
                }
            }
        }
        #expect(await lines.first { _ in true }?.taskID == tasks[0])
    }

    @Test func `a copied certificate is noticed`() async throws {
        let swarm = try await RunningManager()
        let node = try await swarm.join()
        var session = node.connect()
        try await session.wait(for: "the leader") { !$0.managers.isEmpty }
        for _ in 0..<8 {
            let newer = node.connect()
            let reason = await session.end()
            #expect(reason?.code == .aborted && reason?.message.contains("replaced") == true)
            try await newer.wait(for: "the leader") { !$0.managers.isEmpty }
            session = newer
        }
        #expect(swarm.warnings.count { $0.contains("two hosts use the certificate") } == 1)
    }

    @Test func `expired and foreign certificates are refused`() async throws {
        let (swarm, other) = (try await RunningManager(), try await RunningManager())
        let node = try await swarm.join()
        func certificate(_ swarm: RunningManager, cluster: String, issued: Date) throws -> HandmadeNode {
            let key = NodeKey()
            let chain = try swarm.plan.root.issue(
                signingRequest: key.signingRequest(), nodeID: node.id, role: .manager, clusterID: cluster,
                lifetime: .seconds(3600),
                now: issued)
            let identity = try NodeIdentity(certificateChainPEM: chain, key: key, roots: TrustRoots(swarm.plan.root))
            return HandmadeNode(
                manager: node.manager, credentials: NodeCredentials(identity: identity, roots: node.credentials.roots))
        }
        let id = swarm.plan.cluster.id
        for (stranger, isAccepted) in [
            (try certificate(swarm, cluster: id, issued: Date()), true),
            (try certificate(swarm, cluster: other.plan.cluster.id, issued: Date()), false),
            (try certificate(other, cluster: id, issued: Date()), false),
        ] {
            let code = await stranger.refusal {
                try await WireCertificateAuthority.Client(wrapping: $0).getRootCertificate(.init(), options: .within(.seconds(5)))
            }
            #expect((code == nil) == isAccepted)
        }
        // It can only be renewed.
        let expired = try certificate(swarm, cluster: id, issued: Date() - 7200)
        let code = await expired.refusal {
            try await WireMembership.Client(wrapping: $0).join(.init(), options: .within(.seconds(5)))
        }
        #expect(code == .permissionDenied)
    }

    /// `Verifier` would try 12 authorities in 479 million orders.
    @Test func `a long certificate chain costs little`() async throws {
        let swarm = try await RunningManager()
        let tls = try NIOSSLContext(configuration: DeepChain.client(authorities: 12))
        await #expect(throws: (any Error).self) {
            try await ManagerConnection.with(
                swarm.address, tls: tls, verifiesName: false, group: MultiThreadedEventLoopGroup.singleton
            ) {
                try await WireCertificateAuthority.Client(wrapping: $0).getRootCertificate(.init())
            }
        }
        _ = try await swarm.join()
    }
}
