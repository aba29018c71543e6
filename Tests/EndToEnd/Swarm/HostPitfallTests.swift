import TestRequirements
import Testing

/// Changes of a node's own network that Docker's Swarm mode does not follow.
@Suite(.needsHosts, .serialized)
struct HostPitfallTests {
    /// Gives the node's interface an MTU of 1400, and returns that of a container in a new overlay network.
    private func overlayMTU(on node: Host) async throws -> String {
        try await node.sh("ip link set eth0 mtu 1400 && docker network create -d overlay --attachable open")
        return try await node.sh("docker run -q --rm --network open busybox cat /sys/class/net/eth0/mtu")
    }

    @Test(arguments: Orchestrator.underTest)
    func `an overlay network ignores the MTU of the node`(_ orchestrator: Orchestrator) async throws {
        #expect(try await overlayMTU(on: Cluster(orchestrator, managers: 1)[1]) == "1450")
    }

    @Test(arguments: Orchestrator.underTest)
    func `a manager with a new address loses its vote`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        func restart(_ host: Host, at number: Int) async throws {
            try await host.sh("systemctl stop docker docker.socket")
            try await host.move(to: number)
            try await host.sh("systemctl reset-failed; systemctl start docker")
        }
        func waitForLastNode(toShow state: String) async throws {
            let format = "{{with .ManagerStatus}}{{.Addr}} {{.Reachability}}{{else}}worker{{end}}"
            try await eventually("node-3 is \(state)", within: .seconds(120)) {
                try await cluster[1].sh("docker node inspect -f '\(format)' node-3") == state
            }
        }
        try await restart(cluster[3], at: 43)
        try await waitForLastNode(toShow: "10.77.0.13:2377 unreachable")
        try await restart(cluster[2], at: 42)
        try await Task.sleep(for: .seconds(30))
        #expect(try await cluster[1].attempt("docker node ls").errorText.contains("does not have a leader"))

        try await restart(cluster[2], at: 12)
        try await eventually("the quorum is back", within: .seconds(120)) {
            try await cluster[1].attempt("docker node demote node-3").succeeded
        }
        try await waitForLastNode(toShow: "worker")
        // Docker's agent may keep asking its own manager, and never hear of the demotion.
        guard orchestrator == .swarmd else { return }
        try await eventually("node-3 knows its role and address", within: .seconds(120)) {
            try await cluster[3].sh("docker info -f '{{.Swarm.ControlAvailable}} {{.Swarm.NodeAddr}}'") == "false 10.77.0.43"
        }
        try await cluster[1].sh("docker node promote node-3")
        try await waitForLastNode(toShow: "10.77.0.43:2377 reachable")
    }

    /// Returns commands that add (`-I`) or delete (`-D`) rules against the port of Docker's gossip.
    private func gossipRules(_ action: String, _ transports: String = "tcp udp") -> String {
        "for transport in \(transports); do iptables \(action) INPUT -p $transport --dport 7946 -j DROP; done"
    }

    private func createGlobalService(in cluster: Cluster) async throws {
        try await cluster[1].sh(
            """
            set -e; docker network create -d overlay open
            docker service create -q --name web --mode global --network open --endpoint-mode dnsrr busybox httpd -f -h /etc
            """)
    }

    /// Waits until the task of each node finds this many tasks by name, and reaches them.
    private func waitForKnownTasks(_ counts: [Int], in cluster: Cluster) async throws {
        let script = #"""
            for task in $(nslookup -type=a web | sed -n "s/^Address: *\(10\..*\)/\1/p"); do
            wget -qO- -T 3 $task/hostname || exit; done
            """#
        for (host, count) in zip(cluster.hosts, counts) {
            // Docker tries to join again once a minute.
            try await eventually("\(host.name) knows \(count) tasks", within: .seconds(180)) {
                try await host.sh("docker exec $(docker ps -qf name=web) sh -c '\(script)'").split(separator: "\n").count == count
            }
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a worker without port 7946 is ready, but its tasks are alone`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (manager, worker) = (cluster[1], cluster[2])
        try await createGlobalService(in: cluster)
        try await waitForKnownTasks([2, 2], in: cluster)
        // UDP is enough to stay.
        for host in cluster.hosts { try await host.sh(gossipRules("-I", "tcp")) }
        try await Task.sleep(for: .seconds(15))
        try await waitForKnownTasks([2, 2], in: cluster)

        for host in cluster.hosts { try await host.sh(gossipRules("-I", "udp")) }
        try await waitForKnownTasks([1, 1], in: cluster)
        #expect(try await cluster.nodes().last == "node-2 Ready Active")
        let format = "{{.NetworkSettings.Networks.open.IPAddress}}"
        let remote = try await worker.sh("docker inspect -f '\(format)' $(docker ps -qf name=web)")
        #expect(try await !manager.attempt("docker exec $(docker ps -qf name=web) wget -qO- -T 3 \(remote)/hostname").succeeded)

        // It is not enough to join.
        try await worker.sh("systemctl restart docker")
        for host in cluster.hosts { try await host.sh(gossipRules("-D", "udp")) }
        try await Task.sleep(for: .seconds(20))
        try await waitForKnownTasks([1, 1], in: cluster)
        for host in cluster.hosts { try await host.sh(gossipRules("-D", "tcp")) }
        try await waitForKnownTasks([2, 2], in: cluster)
    }

    @Test(arguments: Orchestrator.underTest)
    func `a worker with a new address is cut off until its engine restarts, or for good if it has named the former one`(
        _ orchestrator: Orchestrator
    ) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (manager, worker) = (cluster[1], cluster[2])
        func expectIsolation(at address: String) async throws {
            try await eventually("the worker is ready at \(address)", within: .seconds(180)) {
                try await manager.sh("docker node inspect -f '{{.Status.Addr}} {{.Status.State}}' node-2") == "\(address) ready"
            }
            try await cluster.running(2, of: "web")
            try await Task.sleep(for: .seconds(15))
            let format = "{{.NetworkSettings.Networks.open.IPAddress}}"
            let remote = try await worker.sh("docker inspect -f '\(format)' $(docker ps -qlf name=web)")
            let request = "docker exec $(docker ps -qf name=web) sh -c 'wget -qO- -T 3 \(remote)/hostname || echo lost'"
            #expect(try await manager.sh(request) == "lost")
        }
        try await createGlobalService(in: cluster)
        try await waitForKnownTasks([2, 2], in: cluster)
        try await worker.move(to: 42)
        try await expectIsolation(at: "10.77.0.42")
        try await worker.sh("systemctl restart docker")
        try await waitForKnownTasks([2, 2], in: cluster)

        try await worker.sh("docker swarm leave")
        try await manager.sh("docker node rm --force node-2")
        try await worker.sh("docker swarm join --advertise-addr eth0 --token \(cluster.token("worker")) \(manager.address):2377")
        try await waitForKnownTasks([2, 2], in: cluster)
        try await worker.sh("systemctl stop docker docker.socket")
        try await worker.move(to: 43)
        try await worker.sh("systemctl reset-failed; systemctl start docker")
        try await expectIsolation(at: "10.77.0.43")
    }

    @Test(arguments: Orchestrator.underTest)
    func `the only manager goes on advertising its former address`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, managers: 1)[1]
        try await node.move(to: 41)
        try await node.sh("systemctl restart docker")
        try await Task.sleep(for: .seconds(10))
        #expect(try await node.sh("docker swarm join-token worker").contains(" 10.77.0.11:2377"))
    }

    @Test(arguments: Orchestrator.underTest)
    func `a worker needs up to a minute to find the restarted only manager`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        try await createGlobalService(in: cluster)
        try await waitForKnownTasks([2, 2], in: cluster)
        // Just after its start, the worker has most of its minute ahead.
        try await cluster[2].sh("systemctl restart docker")
        try await waitForKnownTasks([2, 2], in: cluster)
        try await cluster[1].sh("systemctl restart docker")
        try await cluster.running(2, of: "web")
        try await Task.sleep(for: .seconds(3))
        try await waitForKnownTasks([1], in: cluster)
        try await waitForKnownTasks([2, 2], in: cluster)
    }
}
