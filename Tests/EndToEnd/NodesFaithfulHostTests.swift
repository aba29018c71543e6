import TestRequirements
import Testing

/// Changes of a node's own network that Docker's Swarm mode does not follow, and the traces of a swarm that does.
@Suite(.needsHosts, .serialized)
struct NodesFaithfulHostTests {
    /// Gives the node's interface an MTU of 1400, and returns that of a container in a new overlay network.
    private func overlayMTU(on node: Host) async throws -> String {
        try await node.sh("ip link set eth0 mtu 1400 && docker network create -d overlay --attachable open")
        return try await node.sh("docker run -q --rm --network open busybox cat /sys/class/net/eth0/mtu")
    }

    @Test(arguments: Orchestrator.underTest)
    func `an overlay network ignores the MTU of the node`(_ orchestrator: Orchestrator) async throws {
        #expect(try await overlayMTU(on: Cluster(orchestrator, managers: 1, isFaithful: true)[1]) == "1450")
    }

    @Test(arguments: Orchestrator.underTest)
    func `a manager with a new address loses its vote`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3, isFaithful: true)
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

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a forgiving swarm follows the node's network, and notes it`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, managers: 1)[1]
        try await node.sh("docker service create -q --name web -p 8080:80 whoami; systemctl restart docker")
        let request = "curl -sfm 3 http://\(node.address):8080/"
        try await eventually("the port answers") { try await Host.outside(request).contains("Hostname") }
        #expect(try await overlayMTU(on: node) == "1350")
        #expect(try await node.hasBeenKind("smaller MTU"))
        #expect(try await !node.hasBeenKind("flushed"))

        try await node.sh("nft flush ruleset")
        try await eventually("the flush is noted") { try await node.hasBeenKind("flushed") }
        #expect(try await Host.outside(request).contains("Hostname"))
    }
}
