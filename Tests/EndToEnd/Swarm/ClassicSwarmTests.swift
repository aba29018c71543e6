import Foundation
import Processes
import TestRequirements
import Testing

/// Classic Swarm: managers outside the hosts, engines on port 2375, and the docker client against a manager.
@Suite(.needsHosts, .serialized)
struct ClassicSwarmTests {
    /// A running `swarm manage`. It ends with this object.
    private final class Manager: Sendable {
        let port: Int
        private let process: ChildProcess

        /// - Parameter discovery: such as `10.77.0.11:2375,10.77.0.12:2375`.
        init(port: Int = 4000, _ discovery: String, _ options: [String] = []) async throws {
            self.port = port
            let program = try #require(ProcessInfo.processInfo.environment["SWARM"], "the variable SWARM names no program")
            process = try await ChildProcess.start(
                Command(program, ["manage", "-H", "10.77.0.1:\(port)"] + options + [discovery])
            ) { print("swarm:\(port): \($0)") }
        }

        deinit { process.send(signal: SIGKILL) }

        /// Lets the manager give up its lock.
        func stop() async {
            process.send(signal: SIGTERM)
            _ = await process.waitForExit()
        }

        func kill() { process.send(signal: SIGKILL) }

        /// Runs `docker` with this manager as its host.
        func docker(_ words: String) async throws -> String {
            try await Host(number: 3).sh("docker -H 10.77.0.1:\(port) \(words)")
        }

        func waitForNodes(_ count: Int, _ status: String = "Healthy") async throws {
            try await eventually("\(count) nodes are \(status)", within: .seconds(60)) {
                try await docker("info").components(separatedBy: "Status: \(status)").count == count + 1
            }
        }
    }

    private static let hosts = (1...3).map(Host.init)
    private static func discovery(_ hosts: [Host]) -> String { hosts.map { "\($0.address):2375" }.joined(separator: ",") }

    /// Creates machines whose engines listen on port 2375 without TLS, as classic Swarm expects.
    private func startEngines() async throws {
        let cluster = try await Cluster(.engine, hosts: 3)
        try await Environment.run(["open-engine"] + cluster.hosts.map(\.name))
    }

    @Test func `many engines are one Docker host`() async throws {
        try await startEngines()
        let manager = try await Manager(Self.discovery(Self.hosts), ["--cluster-opt", "swarm.overcommit=0"])
        try await manager.waitForNodes(3)
        #expect(try await manager.docker("run hello-world").contains("Hello from Docker!"))
        let version = try await Self.hosts[0].sh("docker version --format '{{.Server.APIVersion}}'")
        #expect(try await manager.docker("version --format '{{.Server.APIVersion}}'") == version)
        let old = "DOCKER_API_VERSION=1.24 docker -H 10.77.0.1:4000"
        #expect(try await Self.hosts[2].sh("\(old) run --rm busybox echo old") == "old")
        for name in ["c1", "c2", "c3"] { _ = try await manager.docker("run -d --name \(name) busybox sleep 1000") }
        // One each, because the strategy spreads them.
        let names = try await manager.docker("ps --format '{{.Names}}'").split(separator: "\n")
        #expect(Set(names.map { $0.prefix { $0 != "/" } }) == ["node-1", "node-2", "node-3"])
        _ = try await manager.docker("run -d --name web -p 80:80 -e constraint:node==node-2 nginx")
        #expect(try await manager.docker("port web") == "80/tcp -> 10.77.0.12:80")
        #expect(try await manager.docker("exec web cat /proc/1/comm") == "nginx")
        #expect(try await manager.docker("run --rm -i --link web:web busybox wget -qO- http://web/").contains("Nginx"))
        let taken = try await Self.hosts[2].attempt("docker -H 10.77.0.1:4000 create --name web busybox")
        #expect(taken.errorText.contains("Conflict: The name web is already assigned."))
        let impossible = try await Self.hosts[2].attempt("docker -H 10.77.0.1:4000 run -e constraint:disk==ssd busybox")
        #expect(impossible.errorText.contains("Unable to find a node that satisfies the following conditions"))
        #expect(impossible.errorText.contains("[disk==ssd]"))
        _ = try await manager.docker("rm -f c1 c2 c3 web")
        #expect(try await manager.docker("ps -q") == "")
    }

    @Test func `containers of a failed engine move`() async throws {
        try await startEngines()
        let manager = try await Manager(Self.discovery(Array(Self.hosts.prefix(2))))
        try await manager.waitForNodes(2)
        let policy = "-e reschedule:on-node-failure -e constraint:node==~node-1"
        _ = try await manager.docker("run -d --name moves \(policy) busybox sleep 1000")
        _ = try await manager.docker("run -d --name stays -e constraint:node==node-1 busybox sleep 1000")
        try await Environment.run(["power-off", "node-1"])
        try await manager.waitForNodes(1, "Unhealthy")
        try await eventually("the container runs on the other engine") {
            try await manager.docker("ps --format '{{.Names}}'") == "node-2/moves"
        }
        #expect(try await manager.docker("ps -a --filter name=stays --format '{{.Status}}'") == "Host Down")
        // The first engine returns with its old container.
        try await Environment.run(["power-on", "node-1"])
        try await manager.waitForNodes(2)
        try await eventually("the duplicate is removed") {
            try await Self.hosts[0].sh("docker ps -a --format '{{.Names}}'") == "stays"
        }
    }

    @Test func `a replica takes over`() async throws {
        try await startEngines()
        let url = "http://\(Self.hosts[2].address):2379"
        try await Self.hosts[2].sh(
            "setsid etcd --data-dir /tmp/etcd --listen-client-urls \(url) --advertise-client-urls \(url) >/dev/null 2>&1 &")
        try await eventually("etcd answers") { try await Command("curl", ["-s", "\(url)/health"]).run().text.contains("true") }
        let discovery = "etcd://\(Self.hosts[2].address)/test"
        let program = try #require(ProcessInfo.processInfo.environment["SWARM"])
        let agent = try await ChildProcess.start(
            Command(program, ["join", "--advertise", "\(Self.hosts[0].address):2375", discovery])
        ) { _ in }
        defer { agent.send(signal: SIGKILL) }
        func options(_ port: Int) -> [String] {
            ["--replication", "--replication-ttl", "10s", "--advertise", "10.77.0.1:\(port)"]
        }
        let first = try await Manager(port: 4001, discovery, options(4001))
        try await first.waitForNodes(1)
        let second = try await Manager(port: 4002, discovery, options(4002))
        try await second.waitForNodes(1)
        #expect(try await first.docker("info").contains("Role: primary"))
        #expect(try await second.docker("info").contains("Role: replica\n Primary: 10.77.0.1:4001"))
        // The replica forwards everything, even attached containers.
        #expect(try await second.docker("run --name one busybox echo hello") == "hello")
        await first.stop()
        try await eventually("the replica is the primary manager", within: .seconds(60)) {
            try await second.docker("info").contains("Role: primary")
        }
        #expect(try await second.docker("ps -a --format '{{.Names}}'") == "node-1/one")
    }
}
