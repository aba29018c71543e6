import TestRequirements
import Testing

/// The names that containers find while users connect, disconnect, rename and recreate them.
@Suite(.needsHosts, .serialized)
struct AttachableNameTests {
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
            """
            set -e; docker run -d --name back --network shared \(Self.sleeper)
            docker network disconnect shared back; docker network connect shared back
            """)
        await expect("back", on: worker, finds: "tasks.web", outside)
        try await worker.sh(
            """
            set -e; docker network connect side back; docker network disconnect shared back
            docker network connect closed back; docker network disconnect closed back
            """)
        await expect("back", on: worker, finds: "aside", outside)

        // Swarm mode drops `brief` although a stopped container is in it, and then refuses the connection.
        if orchestrator == .swarmd {
            try await manager.sh("docker network create -d overlay --attachable brief")
            try await worker.sh(
                """
                set -e; docker create --name stopped --network brief \(Self.sleeper)
                docker run -d --name moved --network brief \(Self.sleeper)
                docker network disconnect brief moved; sleep 3; docker network connect shared moved
                """)
            await expect("moved", on: worker, finds: "tasks.web")
        }

        // Only the first of these addresses has a DNS server.
        for (name, server) in [("served", "10.77.0.1"), ("unserved", "10.77.0.250")] {
            try await worker.sh(
                """
                set -e; docker run -d --name dns-\(name) --network shared --dns \(server) \(Self.sleeper)
                docker network connect side dns-\(name); docker network disconnect shared dns-\(name)
                """)
        }
        await expect("dns-served", on: worker, finds: "aside", outside)
        #expect(try await !finds(outside, in: "dns-unserved", on: worker))

        try await worker.sh(
            "docker run -d --name plain \(Self.sleeper) && docker network connect shared plain && docker swarm leave")
        for container in ["early", "plain"] { await expect(container, on: worker, finds: outside) }
        // Swarm mode forgets the names in local networks, too.
        if orchestrator == .swarmd { await expect("early", on: worker, finds: "aside") }
    }

    /// Programs such as nginx resolve names once, and end if that fails.
    @Test(arguments: Orchestrator.underTest)
    func `a connected container finds services with the first query of each start`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let manager = cluster[1]
        try await manager.sh(
            """
            set -e; docker network create -d overlay --attachable shared; docker network create side; docker pull -q busybox
            docker service create -d --name web --network shared whoami
            """)
        try await cluster.running(1, of: "web")
        let ask = "busybox sh -c 'wget -qO /dev/null -T 20 http://tasks.web/ && echo found || echo missed; exit 1'"
        for options in ["", "--network side", "--dns 10.77.0.1"] {
            // The engine itself begins the second and the third start.
            try await manager.sh(
                """
                set -e; docker create --name asker --restart on-failure:2 \(options) \(ask)
                docker network connect shared asker; docker start asker
                """)
            try await eventually("the container has run three times") {
                try await manager.sh("docker logs asker 2>/dev/null").split(separator: "\n").count == 3
            }
            #expect(try await manager.sh("docker logs asker 2>/dev/null") == "found\nfound\nfound", "\(options)")
            try await manager.sh("docker rm -f asker")
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `the steps of a build reach services on other nodes`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (manager, worker) = (cluster[1], cluster[2])
        try await manager.sh(
            """
            set -e; docker network create -d overlay --attachable shared; docker network create -d overlay private
            docker service create -d --name web --network shared --constraint node.role==manager whoami
            """)
        try await cluster.running(1, of: "web")
        try await worker.sh("docker pull -q busybox && docker network create side")
        func build(_ step: String, in network: String) -> String {
            "printf 'FROM busybox\\nEXPOSE 80\\nRUN \(step)' | DOCKER_BUILDKIT=0 docker build --no-cache --force-rm "
                + "--add-host old:10.1.2.3 --network \(network) - 2>&1"
        }
        try await worker.sh(build("wget -qO /dev/null -T 20 http://tasks.web/ && grep old /etc/hosts", in: "shared"))
        #expect(try await worker.attempt(build("nslookup -type=a tasks.web.", in: "side")).text.contains("non-zero code"))
        #expect(try await worker.attempt(build("true", in: "private")).text.contains("not manually attachable"))
        #expect(try await worker.attempt(build("true", in: "missing")).text.contains("network missing not found"))
        #expect(try await worker.attempt(build("false", in: "shared")).text.contains("non-zero code"))
        try await eventually("the builds have left no container, and no place in the network") {
            try await worker.sh("docker ps -aq; docker network ls -q -f name=shared").isEmpty
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `containers find links, and those that were renamed or copied`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (manager, worker) = (cluster[1], cluster[2])
        try await manager.sh(
            """
            set -e; docker network create -d overlay --attachable shared; docker service create -d --name web --network shared whoami
            docker service create -d --name twice --network shared --network name=shared,alias=again whoami
            docker run -d --name early --network shared --link web:site --link second:peer \(Self.sleeper)
            docker run -d --name late \(Self.sleeper); docker network connect --link web:page shared late
            """)
        try await worker.sh(
            """
            set -e; docker create --name first --network shared \(Self.sleeper); docker rename first second; docker start second
            docker run -d --name plain --network shared \(Self.sleeper)
            docker run -d --name own --network shared --dns 10.77.0.1 \(Self.sleeper)
            docker run -d --network shared \(Self.sleeper)
            """)
        let generated = try await worker.sh("docker ps -l -f is-task=false --format '{{.Names}}'")
        await expect("early", on: manager, finds: "site", "second", "peer", "again", generated)
        await expect("late", on: manager, finds: "page")
        for name in ["first", "site"] { #expect(try await !finds(name, in: "late", on: manager)) }
        // Swarm mode 26 cannot rename a container that runs.
        if orchestrator == .swarmd {
            try await worker.sh("docker rename second third")
            await expect("early", on: manager, finds: "third")
        }

        // As tools that update a container's image do.
        let copy = ".[0] | .Config + {HostConfig, NetworkingConfig: {EndpointsConfig: .NetworkSettings.Networks}}"
        for (name, version, servers) in [("plain", "", "[]"), ("own", "/v1.41", "[10.77.0.1]")] {
            let body = try await worker.sh("docker inspect \(name) | jq '\(copy)' && docker rm -f \(name) >/dev/null")
            let answer = try await worker.ask("POST", "\(version)/containers/create?name=copy-\(name)", body)
            try #require(answer.status == 201, "\(answer.text)")
            try await worker.sh("docker start copy-\(name)")
            #expect(try await worker.sh("docker inspect -f '{{.HostConfig.Dns}}' copy-\(name)") == servers)
            #expect(try await worker.sh("docker inspect copy-\(name) | jq '.[0].Config.MacAddress'") == "null")
            await expect("copy-\(name)", on: worker, finds: "early", manager.name)
        }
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
