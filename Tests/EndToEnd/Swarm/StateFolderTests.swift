import TestRequirements
import Testing

/// The procedures of Docker's manual for `/var/lib/docker/swarm`.
@Suite(.needsHosts, .serialized)
struct StateFolderTests {
    /// Returns commands that run others while the engine is stopped. systemd permits only three starts a minute.
    private static func withoutEngine(_ commands: String) -> String {
        "set -e; systemctl reset-failed; systemctl stop docker docker.socket; \(commands); systemctl start docker"
    }

    private static let backup = withoutEngine("tar czf /root/swarm.tgz -C /var/lib/docker swarm")
    private static let restore = withoutEngine("rm -rf /var/lib/docker/swarm; tar xzf /root/swarm.tgz -C /var/lib/docker")

    @Test(arguments: Orchestrator.underTest)
    func `a backup brings back what was removed, and deleting the folder resets a node`(
        _ orchestrator: Orchestrator
    ) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (manager, worker) = (cluster[1], cluster[2])
        try await manager.sh("echo keep | docker config create precious -; docker network create -d overlay shared")
        try await manager.sh("docker service create -d --name web --mode global --network shared whoami")
        try await cluster.running(2, of: "web")
        try await manager.sh(Self.backup)
        try await eventually("the config is removed") { try await manager.sh("docker config rm precious") == "precious" }
        try await manager.sh(Self.restore)
        try await manager.sh("docker swarm init --force-new-cluster --advertise-addr \(manager.address)")
        #expect(try await manager.sh("docker config ls --format '{{.Name}}'") == "precious")
        try await eventually("both nodes run a task") { try await cluster.containers(of: "web").count == 2 }

        try await worker.sh(Self.withoutEngine("rm -rf /var/lib/docker/swarm"))
        #expect(try await worker.sh("docker info -f '{{.Swarm.LocalNodeState}}'") == "inactive")
        #expect(try await worker.sh("docker network ls -q -f name=shared -f name=ingress") == "")
        try await worker.sh("docker swarm init --advertise-addr \(worker.address)")
        #expect(try await cluster.nodes(at: worker) == ["node-2 Ready Active Leader"])
    }

    @Test(arguments: Orchestrator.underTest)
    func `a backup of one of two managers is restored on a new machine`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, hosts: 3)
        let (first, new) = (cluster[1], cluster[3])
        try await first.sh("docker swarm init; echo hidden | docker secret create password -")
        try await cluster.join(cluster[2], as: "manager")
        try await first.sh(Self.backup)
        try await new.sh("base64 -d >/root/swarm.tgz", input: try await first.sh("base64 /root/swarm.tgz"))
        try await cluster.powerOff([first, cluster[2]])
        try await new.sh(Self.restore)
        try await new.sh("docker swarm init --force-new-cluster --advertise-addr \(new.address)")
        #expect(try await new.sh("docker secret ls --format '{{.Name}}'") == "password")
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `the state of Docker's own Swarm mode is refused, and left as it is`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, hosts: 1)[1]
        let folder = "/var/lib/docker/swarm"
        try await node.sh(
            "systemctl stop swarmd; mkdir \(folder)/certificates; echo {} >\(folder)/docker-state.json; systemctl start swarmd")
        #expect(try await node.sh("docker info -f '{{.Swarm.Error}}'").contains("--orchestrator engine"))
        #expect(try await node.attempt("test -d \(folder)/certificates").succeeded)
    }
}
