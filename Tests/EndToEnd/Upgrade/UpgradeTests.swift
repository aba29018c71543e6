import Checkout
import Foundation
import Processes
import TestRequirements
import Testing

@testable import SwarmEndToEndTests
@testable import struct SwarmEndToEndTests.Host

/// Upgrades from the previous release, with which each cluster begins: see `make test TIER=upgrade`.
@Suite(.needsHosts, .serialized)
struct UpgradeTests {
    @Test(arguments: [1, 2, 3])
    func `the upgrade of one node upgrades its swarm, while services answer`(managers: Int) async throws {
        let cluster = try await Cluster(.swarmd, managers: managers, workers: 3 - managers)
        let (first, last) = (cluster[1], cluster[3])
        try await first.sh("docker network create -d overlay front; echo hidden | docker secret create password -")
        try await first.sh(
            """
            set -e; docker service create -q --name web --mode global --network front --secret password -p 8080:80 \
                --mount src=two,dst=/b --mount src=one,dst=/a whoami
            docker service update -q web
            """)
        try await cluster.running(3, of: "web")
        let containers = try await cluster.containers(of: "web")
        let load = try await Load(from: last, to: cluster.hosts)

        try await last.upgradeSwarmd()
        try await eventually("all nodes are ready") { try await cluster.nodes().count { $0.contains(" Ready ") } == 3 }
        try await change(cluster, through: first, cluster[managers])
        #expect(try await cluster.containers(of: "web") == containers)
        #expect(try await first.sh("docker secret ls --format '{{.Name}}'") == "password")
        let (count, failures) = try await load.end()
        #expect(count > 100 && failures == "", "\(count) requests")
    }

    @Test(arguments: ["manager", "worker"], [true, false])
    func `a node of another release says what to type`(role: String, isNewer: Bool) async throws {
        let cluster = try await Cluster(.swarmd, hosts: 2)
        let (manager, other) = (cluster[1], cluster[2])
        try await (isNewer ? other : manager).upgradeSwarmd()
        try await manager.sh("docker swarm init")
        let command = "docker swarm join --token \(try await cluster.token(role)) \(manager.address):2377"
        let join = try await other.attempt(command)
        // An older manager gives the advice in its own words, which differ before 9c9f9315.
        let advice = isNewer ? ["machine upgrade", "upgrade the managers"] : ["machine upgrade"]
        #expect(advice.contains { join.errorText.contains($0) }, "\(join.errorText)")
        try await (isNewer ? manager : other).upgradeSwarmd()
        try await eventually("the node joins") { try await other.attempt(command).succeeded }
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

extension Host {
    /// Replaces swarmd by the release under test, as users do.
    fileprivate func upgradeSwarmd() async throws {
        let program = try #require(
            ProcessInfo.processInfo.environment["NEXT_SWARMD"], "needs a program: run make test TIER=upgrade")
        // Machines begin with the former images, which include swarmd's systemd units.
        try await Environment.run(["env", "-u", "SWARMLAB_IMAGES", "SWARMLAB_SWARMD=\(program)", "machine", "provision", name])
    }
}
