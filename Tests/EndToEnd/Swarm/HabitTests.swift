import Foundation
import TestRequirements
import Testing

/// The habits of installers, Compose and nightly scripts. The checks share a swarm, and each one reports its own failure.
@Suite(.needsHosts, .serialized)
struct HabitTests {
    private static let sleeper = "--stop-signal KILL busybox sleep 1d"

    @Test(arguments: Orchestrator.underTest)
    func `common habits work as with Docker`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        try await cluster[2].sh("docker pull -q busybox")
        try await cluster[1].sh(
            """
            docker network create -d overlay --attachable --subnet 10.0.90.0/24 --opt com.docker.network.driver.mtu=1450 shared
            docker service create -d --name web --network name=shared,alias=db whoami
            """)
        try await cluster.running(1, of: "web")
        let checks = [
            connectsLater, hasOneNetworkID, recreatesWithFixedAddress, sparesLabelledNetworks, runsJobsAgain, sharesAliases,
            acceptsBuiltInNetworksByID, outlivesNetworks, usesNodeLocalNetworks, isolatesInIngress, findsHostnames,
            sparesCopiesOfTasks, describesSwarmInMetrics, reportsMissingLogs,
        ]
        for check in checks {
            do {
                try await check(cluster)
            } catch is ExpectationFailedError {
                // It is recorded already.
            } catch {
                Issue.record(error)
            }
        }
    }

    /// An image that was committed from a task passes the task's labels on.
    private func sparesCopiesOfTasks(_ cluster: Cluster) async throws {
        let manager = cluster[1]
        try await manager.sh(
            """
            echo 1 | docker secret create original -
            docker service create -d --name original --secret original --constraint node.role==manager \(Self.sleeper)
            """)
        try await cluster.running(1, of: "original")
        try await manager.sh(
            """
            set -e; docker commit $(docker ps -q -f name=original) snapshot
            docker run -d --name copy snapshot; docker run --rm snapshot true; sleep 2
            """)
        #expect(try await manager.sh("docker service ps original --format '{{.DesiredState}}'") == "Running")
        #expect(try await manager.sh("docker ps -f is-task=false -f ancestor=snapshot --format '{{.Names}}'") == "copy")
        try await manager.sh("docker rename $(docker ps -q -f name=original) renamed")
        #expect(try await manager.sh("docker ps -f is-task=true -f name=renamed --format '{{.Names}}'") == "renamed")
        if cluster.orchestrator == .swarmd {
            let again = "docker stop renamed; sleep 2; docker start renamed 2>&1 || true"
            #expect(try await manager.sh(again).contains("use `docker service update --force original`"))
        }
        try await manager.sh("docker service rm original")
    }

    private func isolatesInIngress(_ cluster: Cluster) async throws {
        try await cluster[1].sh(
            """
            docker service create -d --name open --mode global -p 9301:81 whoami
            docker service create -d --name curious --constraint node.role==manager -p 9302:80 \(Self.sleeper)
            """)
        try await cluster.running(2, of: "open")
        try await cluster.running(1, of: "curious")
        for host in cluster.hosts {
            let address = try await host.sh(
                "docker inspect -f '{{.NetworkSettings.Networks.ingress.IPAddress}}' $(docker ps -q -f name=open)")
            try await host.sh(
                "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' $(docker ps -q -f name=open)) curl -sS http://127.0.0.1/")
            #expect(
                try await !cluster[1].attempt("docker exec $(docker ps -q -f name=curious) wget -qO- -T 2 http://\(address)/")
                    .succeeded)
        }
        try await cluster[1].sh("docker service rm open curious")
    }

    /// The engine asks a container's networks in the order of their names, so ingress precedes `shared`.
    private func findsHostnames(_ cluster: Cluster) async throws {
        let manager = cluster[1]
        let create = "docker service create -d --constraint node.role==manager --network shared"
        try await manager.sh("\(create) --name keeper --hostname zoo -p 9303:80 whoami")
        try await manager.sh("\(create) --name asker -p 9304:80 \(Self.sleeper)")
        try await cluster.running(1, of: "keeper")
        try await cluster.running(1, of: "asker")
        let asker = try await manager.sh("docker ps -q -f name=asker")
        try await eventually("a hostname stands for the address in the shared network", within: .seconds(15)) {
            try await manager.attempt("docker exec \(asker) nslookup -type=a zoo.").text.contains("Address: 10.0.90.")
        }
        try await manager.sh("docker exec \(asker) wget -qO- -T 5 http://zoo/")

        let address = try await manager.sh("docker exec \(asker) nslookup -type=a zoo. | sed -n 's/^Address: 10/10/p'")
        #expect(try await !reachesLoopback(of: "keeper", at: address, from: "asker", on: manager))

        #expect(try await !manager.attempt("docker network connect missing \(asker)").succeeded)
        #expect(try await manager.sh("docker exec \(asker) nslookup -type=a zoo.").contains("Address: \(address)"))
        try await manager.sh("docker network create side && docker run -d --name aside --network side whoami")
        try await manager.sh("docker network connect side \(asker) && docker exec \(asker) wget -qO- -T 5 http://aside/")

        // The namespace of this task is the node's.
        try await manager.sh("\(create) --name bare --network host -p 9305:80 \(Self.sleeper)")
        try await cluster.running(1, of: "bare")
        #expect(try await manager.sh("cat /proc/sys/net/ipv4/conf/all/route_localnet") == "0")
        try await manager.sh("docker rm -f aside && docker service rm keeper asker bare")
    }

    /// Returns true if a neighbour that forges its routes reaches a container's web server on the loopback interface.
    private func reachesLoopback(of name: String, at address: String, from neighbour: String, on host: Host) async throws -> Bool
    {
        func inside(_ name: String) -> String {
            "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' $(docker ps -q -f name=\(name)))"
        }
        try await host.sh("\(inside(name)) curl -sS http://127.0.0.5/")
        try await host.sh("\(inside(neighbour)) sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet'")
        try await host.sh("\(inside(neighbour)) ip route add 127.0.0.5 via \(address) table local")
        // With swarmd, the neighbour's own guard would drop the answer.
        _ = try await host.attempt("\(inside(neighbour)) nft flush chain ip swarmd loopback")
        return try await host.attempt("\(inside(neighbour)) curl -sS -m 2 http://127.0.0.5/").succeeded
    }

    private func describesSwarmInMetrics(_ cluster: Cluster) async throws {
        let (manager, worker) = (cluster[1], cluster[2])
        for host in cluster.hosts {
            try await host.configureEngine(#"."metrics-addr" = "0.0.0.0:9323""#)
            try await host.sh("systemctl restart docker")
        }
        let swarmID = try await manager.sh("docker info -f '{{.Swarm.Cluster.ID}}'")
        let services = try await manager.sh("docker service ls -q | wc -l")
        let expected = [
            (
                manager,
                ["swarm_manager_leader 1", #"swarm_manager_nodes{state="ready"} 2"#, "swarm_manager_services_total \(services)"]
            ),
            (worker, ["swarm_manager_leader 0", "swarm_node_manager 0"]),
        ]
        for (host, lines) in expected {
            let info = #"swarm_node_info{node_id="\#(try await cluster.id(of: host))",swarm_id="\#(swarmID)"} 1"#
            for (client, address) in [(manager, host.address), (host, "localhost")] {
                try await eventually("\(host.name) has the metrics \(lines) at \(address)") {
                    let text = try await client.sh("curl -sS --compressed http://\(address):9323/metrics")
                    return Set(text.split(separator: "\n").map(String.init)).isSuperset(of: lines + [info])
                        && text.contains("engine_daemon_")
                }
            }
        }
        // The engine gets its port again while a client has a connection to it.
        try await worker.sh("setsid bash -c 'exec 3<>/dev/tcp/\(manager.address)/9323; sleep 30' >/dev/null 2>&1 & sleep 1")
        try await manager.sh("systemctl restart docker")
    }

    private func connectsLater(_ cluster: Cluster) async throws {
        let worker = cluster[2]
        try await worker.sh("docker run -d --name proxy \(Self.sleeper) && docker network connect shared proxy")
        // The option names the MTU between the nodes.
        #expect(try await worker.sh("docker exec proxy sh -c 'cat /sys/class/net/eth*/mtu' | sort | head -n 1") == "1400")
        for step in ["true", "docker restart proxy"] {
            try await worker.sh(step)
            try await eventually("a connected container finds services after \(step)", within: .seconds(15)) {
                try await worker.attempt("docker exec proxy wget -qO- -T 3 http://tasks.web/").succeeded
            }
        }

        // A container that has left the network is still closed to its neighbours in the network `bridge`.
        try await worker.sh("docker run -d --name former whoami")
        try await worker.sh("docker network connect shared former && docker network disconnect shared former")
        let address = try await worker.sh("docker inspect -f '{{.NetworkSettings.Networks.bridge.IPAddress}}' former")
        #expect(try await !reachesLoopback(of: "former", at: address, from: "proxy", on: worker))
        try await worker.sh("docker rm -f proxy former")
    }

    private func hasOneNetworkID(_ cluster: Cluster) async throws {
        let id = try await cluster[1].sh("docker network inspect -f '{{.Id}}' shared")
        for host in cluster.hosts {
            try await host.sh("docker run -d --name box --network shared \(Self.sleeper)")
            #expect(try await host.sh("docker inspect -f '{{.NetworkSettings.Networks.shared.NetworkID}}' box") == id)
            for path in ["/containers/json", "/system/df"] {
                #expect(try await host.ask("GET", path).text.contains(#""NetworkID":"\#(id)""#), "\(path)")
            }
            #expect(try await host.sh("docker ps -f name=box -f network=\(id.prefix(12)) --format '{{.Names}}'") == "box")
            let events = try await host.sh(
                """
                docker events --since 1 --until $(date +%s.%N) -f network=\(id) -f event=connect \
                    --format '{{.Actor.ID}} {{.Actor.Attributes.type}}'
                """)
            #expect(Set(events.split(separator: "\n")) == ["\(id) overlay"])
            try await host.sh("docker rm -f box")
        }
    }

    private func recreatesWithFixedAddress(_ cluster: Cluster) async throws {
        let (manager, worker) = (cluster[1], cluster[2])
        let file = """
            services: {app: {image: whoami, networks: {shared: {ipv4_address: 10.0.90.22}}}}
            networks: {shared: {external: true}}
            """
        let up = "docker compose -p own -f - up -d"
        let container = "docker ps -q -f name=own-app"
        let first = try await manager.sh("\(up) && \(container)", input: file)
        #expect(try await manager.sh("\(up) && \(container)", input: file) == first)
        #expect(try await manager.sh("\(up) --force-recreate && \(container)", input: file) != first)
        try await eventually("the new container answers") {
            try await worker.attempt("docker run --rm --network shared busybox wget -qO- -T 2 http://10.0.90.22/").succeeded
        }
        // The address moves to another node while its first container exists.
        try await manager.sh("docker stop own-app-1")
        try await eventually("the address is free") {
            try await worker.attempt("docker rm -f twin; docker run -d --name twin --network shared --ip 10.0.90.22 whoami")
                .succeeded
        }
        try await eventually("the other container answers") {
            try await manager.attempt("docker run --rm --network shared busybox wget -qO- -T 2 http://10.0.90.22/").succeeded
        }
        try await manager.sh("docker rm own-app-1")
        try await worker.sh("docker rm -f twin")
    }

    private func sparesLabelledNetworks(_ cluster: Cluster) async throws {
        let pruned = try await cluster[2].sh(
            "{ docker network create --label keep=1 mine; docker network create other; } >/dev/null; docker network prune -f --filter 'label!=keep=1'"
        )
        #expect(pruned.split(separator: "\n") == ["Deleted Networks:", "other"])
    }

    private func runsJobsAgain(_ cluster: Cluster) async throws {
        let file = "{version: '3.9', services: {migrate: {image: busybox, command: date, deploy: {mode: replicated-job}}}}"
        for runs in 1...2 {
            try await cluster[1].sh("docker stack deploy -d -c - jobs", input: file)
            try await eventually("the job has run \(runs) times", within: .seconds(30)) {
                try await cluster[1].sh("docker service ps --format '{{.CurrentState}}' jobs_migrate | grep -c Complete")
                    == "\(runs)"
            }
        }
    }

    private func sharesAliases(_ cluster: Cluster) async throws {
        try await cluster[1].sh(
            "docker service create -d --name idle --network name=shared,alias=db --constraint node.labels.zone==b whoami")
        let lookup = "docker run --rm --network shared busybox nslookup -type=a"
        let answers = try await cluster[1].sh("\(lookup) db. | grep 'Address: 10'")
        #expect(try await cluster[1].sh("\(lookup) web. | grep 'Address: 10'") == answers)
    }

    private func acceptsBuiltInNetworksByID(_ cluster: Cluster) async throws {
        let id = try await cluster[1].sh("docker network inspect -f '{{.Id}}' host")
        let container = #"{"Image":"busybox","Args":["sleep","1d"],"StopSignal":"KILL"}"#
        let spec = #"{"Name":"exporter","TaskTemplate":{"ContainerSpec":\#(container),"Networks":[{"Target":"\#(id)"}]}}"#
        let response = try await cluster[1].ask("POST", "/services/create", spec)
        try #require(response.status == 201, "\(response)")
        try await cluster.running(1, of: "exporter")
        try await cluster[1].sh("docker service rm exporter")
    }

    private func outlivesNetworks(_ cluster: Cluster) async throws {
        let (manager, worker) = (cluster[1], cluster[2])
        try await manager.sh("docker network create -d overlay --attachable --subnet 10.0.91.0/24 brief")
        try await worker.sh("docker create --name debug --network brief --network-alias tool whoami")
        try await manager.sh("docker network rm brief")
        try await eventually("the worker has left the network") {
            try await worker.sh("docker network ls -q -f name=brief").isEmpty
        }
        #expect(try await !worker.attempt("docker start debug").succeeded)
        try await manager.sh("docker network create -d overlay --attachable --subnet 10.0.92.0/24 brief")
        try await worker.sh("docker start debug")
        try await eventually("the container answers in the new network", within: .seconds(30)) {
            try await manager.attempt("docker run --rm --network brief busybox wget -qO- -T 2 http://tool/").succeeded
        }
        try await worker.sh("docker rm -f debug")
    }

    private func usesNodeLocalNetworks(_ cluster: Cluster) async throws {
        for host in cluster.hosts {
            try await host.sh(
                "docker network create --config-only --subnet 172.30.0.0/16 --ip-range 172.30.\(host.number).0/24 -o parent=eth0 lan-config"
            )
        }
        try await cluster[1].sh(
            """
            set -e; docker network create -d macvlan --scope swarm --attachable --config-from lan-config lan
            docker service create -d --name lan --mode global --network lan --network shared whoami
            """)
        try await cluster.running(2, of: "lan")
        let address = try await cluster[2].sh(
            "docker inspect -f '{{.NetworkSettings.Networks.lan.IPAddress}}' $(docker ps -q -f name=lan)")
        expect(address, matches: #"172\.30\.2\.\d+"#)
        try await cluster[1].sh("docker run --rm --network lan busybox wget -qO- -T 5 http://\(address)/")
        let mac = try await cluster[1].sh(
            "docker run --rm --network lan --mac-address 02:11:11:11:11:11 busybox cat /sys/class/net/eth0/address")
        #expect(mac == "02:11:11:11:11:11")
        let twoNetworks = try await cluster[1].sh("docker create --network name=lan,mac-address=\(mac) --network shared busybox")
        #expect(try await cluster[1].sh("docker inspect \(twoNetworks) | jq -r '.[0].Config.MacAddress'") == mac)
        try await cluster[1].sh("docker rm \(twoNetworks)")
        #expect(try await cluster[2].sh("docker network ls -f name=^lan$ --format '{{.Driver}} {{.Scope}}'") == "macvlan swarm")
        try await cluster[1].sh("docker service rm lan")
        try await eventually("the network is removed") { try await cluster[1].attempt("docker network rm lan").succeeded }
        try await eventually("the worker has removed its part") {
            try await cluster[2].sh("docker network ls -q -f name=^lan$").isEmpty
        }
    }

    /// Comes last, because it stops an engine.
    private func reportsMissingLogs(_ cluster: Cluster) async throws {
        try await cluster[1].sh(
            "docker service create -d --name talk --mode global --stop-signal KILL busybox sh -c 'echo up; sleep 1d'")
        try await cluster.running(2, of: "talk")
        try await cluster[2].sh("systemctl stop docker docker.socket")
        try await eventually("the worker is down") { try await cluster.nodes().contains { $0.hasPrefix("node-2 Down") } }
        let logs = try await cluster[1].attempt("docker service logs --raw talk")
        #expect(!logs.succeeded && logs.text == "up\n", "\(logs.text)")
        #expect(
            logs.errorText.contains("incomplete log stream") && logs.errorText.contains("is not available"), "\(logs.errorText)")
    }
}
