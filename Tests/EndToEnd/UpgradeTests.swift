import Checkout
import Foundation
import Processes
import TestRequirements
import Testing

/// Rolling upgrades from the previous release, with which each cluster begins: see `make test-upgrade`.
@Suite(.needsHosts, .serialized)
struct UpgradeTests {
    @Test func `services answer throughout a rolling upgrade`() async throws {
        let cluster = try await Cluster(.swarmd, managers: 3)
        let (first, second, last) = (cluster[1], cluster[2], cluster[3])
        try await first.sh("docker network create -d overlay front; echo hidden | docker secret create password -")
        try await first.sh(
            "docker service create -q --name web --mode global --network front --secret password -p 8080:80 whoami")
        try await cluster.running(3, of: "web")
        let containers = try await cluster.containers(of: "web")
        let load = try await Load(from: last, to: cluster.hosts)

        // An upgraded manager follows a former one.
        try await cluster.restart(second, upgrade: true)
        #expect(try await cluster.leader(at: first) == "node-1")
        try await change(cluster, through: second, last)
        try await change(cluster, through: last, second)
        // A former manager follows an upgraded one.
        try await cluster.restart(first, upgrade: true)
        while try await cluster.leader(at: first) == "node-3" { try await cluster.restart(last, upgrade: false) }
        try await change(cluster, through: first, last)
        try await change(cluster, through: last, first)
        #expect(try await !hasRaisedVersion(cluster))

        try await cluster.restart(last, upgrade: true)
        if raisesVersion { try await eventually("the swarm's version rises") { try await hasRaisedVersion(cluster) } }
        try await change(cluster, through: first, last)
        #expect(try await cluster.containers(of: "web") == containers)
        let (count, failures) = try await load.end()
        #expect(count > 100 && failures == "", "\(count) requests")
    }

    @Test func `managers of a former release join only if they support the swarm's version`() async throws {
        let cluster = try await Cluster(.swarmd, hosts: 2)
        let (manager, former) = (cluster[1], cluster[2])
        try await manager.upgradeSwarmd()
        try await manager.sh("docker swarm init")
        let join = try await former.attempt("docker swarm join --token \(cluster.token("manager")) \(manager.address):2377")
        guard raisesVersion else {
            try await eventually("the manager is ready") { try await cluster.nodes().last == "node-2 Ready Active Reachable" }
            return
        }
        #expect(join.errorText.contains("the swarmd of this node is too old for the swarm: install release"))
        #expect(try await cluster.nodes() == ["node-1 Ready Active Leader"])
        try await cluster.join(former, as: "worker")
        try await eventually("the worker is ready") { try await cluster.nodes().last == "node-2 Ready Active" }
    }

    /// True if the former release does not support the version of new swarms.
    private var raisesVersion: Bool {
        let versions = [".", ".build-previous"].map { folder in
            let file = Checkout.file("\(folder)/Sources/Swarmd/Model/SwarmVersion.swift")
            return (try? String(contentsOf: file, encoding: .utf8))?.firstMatch(of: /ofThisRelease = (.*)/)?.1
        }
        return versions[0] != versions[1]
    }

    private func hasRaisedVersion(_ cluster: Cluster) async throws -> Bool {
        for host in cluster.hosts {
            let log = try await host.attempt("journalctl -u swarmd | grep -q \"raising the swarm's version\"")
            if log.succeeded { return true }
        }
        return false
    }

    /// Creates a service through one manager, and changes and removes it through another.
    private func change(_ cluster: Cluster, through one: Host, _ other: Host) async throws {
        try await one.sh("docker service create -q --name extra --replicas 2 --network front whoami")
        try await other.sh("docker service update -q --env-add V=2 --replicas 4 extra")
        try await cluster.running(4, of: "extra")
        try await one.sh("docker service rm extra")
        try await eventually("the service's containers are gone") { try await cluster.containers(of: "extra") == [] }
    }
}

/// Requests to a published port on all hosts in turn, in the background.
private struct Load {
    private let client: Host

    init(from client: Host, to hosts: [Host]) async throws {
        self.client = client
        let addresses = hosts.map(\.address).joined(separator: " ")
        try await client.sh(
            """
            (n=0; until [ -e /tmp/end ]; do for a in \(addresses); do
            curl -sfm 3 -o /dev/null http://$a:8080/ || echo "$a: status $? at $(date +%T)"; n=$((n + 1)); sleep 0.05
            done; done; echo $n >/tmp/count) >/tmp/failures 2>&1 </dev/null &
            """)
    }

    /// - Returns: the number of requests, and a line for each failure with curl's exit status.
    func end() async throws -> (count: Int, failures: String) {
        try await client.sh("touch /tmp/end")
        try await eventually("the last request ends") { try await client.sh("cat /tmp/count") != "" }
        return (Int(try await client.sh("cat /tmp/count")) ?? 0, try await client.sh("cat /tmp/failures"))
    }
}

extension Cluster {
    /// Restarts swarmd on a manager, as the release under test or the previous one, and waits until the swarm is complete again.
    fileprivate func restart(_ host: Host, upgrade: Bool) async throws {
        if upgrade { try await host.upgradeSwarmd() } else { try await host.sh("systemctl restart swarmd") }
        for manager in hosts {
            try await eventually("all managers are ready after the restart of \(host.name)", within: .seconds(60)) {
                try await nodes(at: manager).filter { $0.contains(/Ready Active (Leader|Reachable)/) }.count == hosts.count
            }
        }
    }
}

extension Host {
    /// Replaces swarmd by the release under test, as users do.
    fileprivate func upgradeSwarmd() async throws {
        let program = try #require(ProcessInfo.processInfo.environment["NEXT_SWARMD"], "needs a program: run make test-upgrade")
        // Machines begin with the former images, which include swarmd's systemd units.
        try await Environment.run(["env", "-u", "SWARMLAB_IMAGES", "SWARMLAB_SWARMD=\(program)", "machine", "provision", name])
    }
}
