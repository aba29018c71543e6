import TestRequirements
import Testing

/// The names that containers find while `docker network connect` and `disconnect` change their networks.
@Suite(.needsHosts, .serialized)
struct NodesAttachableNameTests {
    private static let sleeper = "--stop-signal KILL busybox sleep 1d"

    @Test(arguments: Orchestrator.underTest)
    func `containers find the names of all their networks, in any order of connections`(_ orchestrator: Orchestrator) async throws
    {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (manager, worker) = (cluster[1], cluster[2])
        let create = "docker service create -d --constraint node.role==worker"
        try await manager.sh(
            """
            set -e; docker network create -d overlay --attachable shared; docker network create -d overlay --attachable --internal closed
            docker service create -d --name web --network shared --constraint node.role==manager whoami
            \(create) --name bare \(Self.sleeper); \(create) --name inner --network closed \(Self.sleeper)
            """)
        for service in ["web", "bare", "inner"] { try await cluster.running(1, of: service) }
        try await worker.sh(
            """
            set -e; docker network create side; docker run -d --name aside --network side \(Self.sleeper)
            docker run -d --name early --network side \(Self.sleeper); docker network connect shared early
            docker run -d --name late \(Self.sleeper); docker network connect shared late; docker network connect side late
            docker run -d --name opened --network closed \(Self.sleeper); docker network connect side opened
            for task in bare inner; do docker network connect shared $(docker ps -q -f name=$task); done
            """)
        // Only the node's DNS server knows the names of machines.
        let outside = manager.name
        for container in ["early", "late"] { await expect(container, on: worker, finds: "tasks.web", "aside", outside) }
        await expect("opened", on: worker, finds: "tasks.inner", "aside", outside)
        await expect("bare", on: worker, finds: "tasks.web", outside)
        await expect("inner", on: worker, finds: "tasks.web", "tasks.inner")

        try await worker.sh(
            "docker restart early && docker network disconnect shared late && docker network disconnect side opened")
        await expect("early", on: worker, finds: "tasks.web", "aside", outside)
        await expect("late", on: worker, finds: "aside", outside)
        #expect(try await !finds("tasks.web", in: "late", on: worker))
        #expect(try await !finds(outside, in: "opened", on: worker))

        try await worker.sh(
            "docker run -d --name plain \(Self.sleeper) && docker network connect shared plain && docker swarm leave")
        for container in ["early", "plain"] { await expect(container, on: worker, finds: outside) }
        // Swarm mode forgets the names in local networks, too.
        if orchestrator == .swarmd { await expect("early", on: worker, finds: "aside") }
    }

    private func finds(_ name: String, in container: String, on host: Host) async throws -> Bool {
        try await host.attempt("docker exec $(docker ps -q -f name=\(container)) nslookup -type=a \(name).").text.contains(
            "Name:")
    }

    /// Records each missing name, and lets the test continue.
    private func expect(_ container: String, on host: Host, finds names: String...) async {
        for name in names {
            await #expect(throws: Never.self) {
                try await eventually("\(container) finds \(name)", within: .seconds(20)) {
                    try await finds(name, in: container, on: host)
                }
            }
        }
    }
}
