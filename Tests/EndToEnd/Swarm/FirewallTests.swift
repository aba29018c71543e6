import Foundation
import Processes
import TestRequirements
import Testing

/// Nodes with firewalls and routes of their own.
@Suite(.needsHosts, .serialized)
struct FirewallTests {
    /// Returns commands that drop all new connections to a node except those to some TCP ports, SSH and VXLAN.
    private static func allow(_ ports: String) -> String {
        """
        iptables -F INPUT; iptables -P INPUT DROP; iptables -A INPUT -i lo -j ACCEPT
        iptables -A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT; iptables -A INPUT -p udp --dport 4789 -j ACCEPT
        for port in 22 2376 \(ports); do iptables -A INPUT -p tcp --dport $port -j ACCEPT; done
        """
    }

    private static func answers(_ host: Host, _ port: Int) async throws -> Bool {
        try await Command("curl", ["-s", "-m", "2", "--noproxy", "*", "http://\(host.address):\(port)/"]).run().succeeded
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a swarm works behind firewalls for Docker, and obeys the user's rules`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, hosts: 2)
        let (first, second) = (cluster[1], cluster[2])
        try await first.sh(Self.allow("2377"))
        try await second.sh(Self.allow("2377"))
        // The node's own network is the one that `ingress` usually gets.
        try await first.sh("ip route add 10.0.0.0/16 dev eth0 && docker swarm init")
        #expect(try await first.sh("docker network inspect -f '{{(index .IPAM.Config 0).Subnet}}' ingress") == "10.1.0.0/24")

        let join = "docker swarm join --token \(try await cluster.token("manager")) \(first.address):2377"
        // The port is closed on both nodes, and then only on the manager.
        for (host, text) in [
            (second, "cannot reach this node at \(second.address):7946"), (first, "store at \(first.address):7946"),
        ] {
            let refusal = try await second.attempt(join).errorText
            #expect(refusal.contains(text) && refusal.contains("Open TCP port 7946"), "\(refusal)")
            #expect(try await cluster.nodes() == ["node-1 Ready Active Leader"])
            try await host.sh(Self.allow("2377 7946"))
        }
        try await cluster.join(second, as: "manager")

        try await first.sh(
            """
            docker network create -d overlay --attachable shared
            docker service create -d --name web --network shared --constraint node.hostname==node-2 \
                -p 9203:80 -p mode=host,published=9204,target=80 whoami
            """)
        try await cluster.running(1, of: "web")
        try await first.sh("docker run -d --name client --network shared busybox sleep 1d")
        try await eventually("names and published ports work") {
            try await first.sh("docker exec client wget -qO- -T 3 http://web/")
            try await first.sh("docker exec client wget -qO- -T 3 http://\(first.address):9203/")
            return try await Self.answers(second, 9203) ? try await Self.answers(second, 9204) : false
        }

        try await second.sh(
            """
            iptables -F DOCKER-USER; iptables -A DOCKER-USER -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
            iptables -A DOCKER-USER -i eth0 -j DROP; iptables -F SWARMD; docker network create other
            """)
        try await eventually("swarmd has repaired its rules") {
            try await second.sh("iptables -S FORWARD | sed -n 2,3p; iptables -S SWARMD | wc -l")
                == "-A FORWARD -j DOCKER-USER\n-A FORWARD -j SWARMD\n3"
        }
        #expect(try await second.sh("iptables -S DOCKER-USER | grep -vc RETURN") == "3")
        for port in [9203, 9204] { #expect(try await !Self.answers(second, port)) }
        #expect(try await Self.answers(first, 9203))
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `managers join at the store's former port, and keep their own routes`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, hosts: 2)
        for host in cluster.hosts { try await host.sh(Self.allow("2377 2380")) }
        try await cluster[1].sh("docker swarm init")
        try await cluster.join(cluster[2], as: "manager")
        #expect(try await cluster[2].sh("docker node ls -q | wc -l") == "2")

        // Only the second node needs an address of this subnet.
        try await cluster[2].sh("ip route add 10.0.90.7/32 dev eth0")
        try await cluster[1].sh(
            """
            docker network create -d overlay --subnet 10.0.90.0/24 shared
            docker service create -d --name web --network shared --constraint node.hostname==node-2 whoami
            """)
        try await eventually("the task names the address") {
            try await cluster[1].sh("docker service ps --no-trunc web").contains("would cut this node off from 10.0.90.7")
        }
        #expect(try await !cluster[2].sh("ip route").contains("10.0.90.0/24"))
    }
}
