import TestRequirements
import Testing

/// Settings of swarms, services and nodes that take effect in every swarm.
@Suite(.needsHosts, .serialized)
struct SettingTests {
    @Test(arguments: Orchestrator.underTest)
    func `a long heartbeat period lets a node keep its task through an outage`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, hosts: 2)
        try await cluster[1].sh("docker swarm init --dispatcher-heartbeat 30s")
        try await cluster.join(cluster[2], as: "worker")
        try await cluster[1].sh("docker service create -q --name web --constraint node.role==worker whoami")
        let containers = try await cluster.containers(of: "web")
        try await Environment.run(["partition", "node-1", "node-2"])
        try await Task.sleep(for: .seconds(18))
        #expect(try await cluster.nodes().last == "node-2 Ready Active")
        try await Environment.run(["heal"])
        #expect(try await cluster.tasks("web") == ["web.1 node-2 Running"])
        #expect(try await cluster.containers(of: "web") == containers)
    }

    @Test(arguments: Orchestrator.underTest)
    func `firewalls and access lists see tasks in docker_gwbridge`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (node, other) = (cluster[1], cluster[2])
        for host in cluster.hosts { try await host.sh("docker run -d --network host whoami --port 5432") }
        try await node.sh(
            """
            set -e; docker network create -d overlay open
            docker service create -q --name client --network open --endpoint-mode dnsrr --constraint node.role==manager busybox sleep 1d
            iptables -A INPUT -p tcp --dport 5432 -i docker_gwbridge -s 172.16.0.0/12 -j ACCEPT
            iptables -A INPUT -p tcp --dport 5432 -j DROP
            """)
        let gateway = try await node.sh("docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' docker_gwbridge")
        let task = "docker exec $(docker ps -q -f name=client)"
        for address in [gateway, node.address] {
            #expect(
                try await node.sh("\(task) wget -qO- -T 5 http://\(address):5432/").contains("RemoteAddr: \(gateway.dropLast())"))
        }
        let outward = "\(task) wget -qO- -T 5 http://\(other.address):5432/"
        #expect(try await node.sh(outward).contains("RemoteAddr: \(node.address):"))
        // Between the MTUs of the overlay and of the node, and above both.
        for size in [1460, 4000] { try await node.sh("\(task) ping -c 1 -W 5 -s \(size) \(other.address)") }
        try await node.sh("iptables -I DOCKER-USER -i docker_gwbridge -d \(other.address) -j REJECT")
        #expect(try await node.attempt(outward).errorText.contains("Connection refused"))
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `tasks reach the outside after changes of the gateway bridge and its router`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, managers: 1)[1]
        try await node.sh(
            "docker network create -d overlay --attachable open; docker run -d --name client --network open busybox sleep 1d")
        for change in ["ip link delete swg-bridge", "systemctl restart swarmd", "docker network rm docker_gwbridge"] {
            try await node.sh(change)
            try await eventually("the outside answers after: \(change)") {
                try await node.attempt("docker exec client ping -c 1 -W 1 10.77.0.1").succeeded
            }
        }
        try await node.sh("systemctl restart swarmd")
        try await eventually("the router is back") { try await node.sh("nft list tables").contains("swarmd-gateway") }
        try await node.sh("docker rm -f client; docker swarm leave --force")
        #expect(
            try await node.sh("ip -o link | grep swg-; nft list tables | grep swarmd; ls /run/swarmd | grep gateway; true") == "")
    }

    @Test(arguments: Orchestrator.underTest)
    func `a DNS server on the loopback interface is the container's own`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, managers: 1)[1]
        let server = "--network open --dns 127.0.0.1 consul agent -dev -dns-port 53"
        try await node.sh("docker network create -d overlay --attachable open")
        try await node.sh(
            "docker service create -q --name dc --endpoint-mode dnsrr \(server); docker run -d --name alone \(server)")
        for container in ["$(docker ps -q -f name=dc)", "alone"] {
            for name in ["consul.service.consul", "dc"] {
                try await eventually("\(container) resolves \(name)", within: .seconds(30)) {
                    try await node.attempt("docker run --rm --network container:\(container) busybox nslookup -type=a \(name).")
                        .succeeded
                }
            }
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `the options of a service's network and its credentials reach the engine`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, managers: 1)[1]
        try await node.sh("docker network create -d overlay open")
        try await node.sh("docker service create -q --name web --endpoint-mode dnsrr --network name=open,driver-opt=a=b whoami")
        let format = "{{json .NetworkSettings.Networks.open.DriverOpts}}"
        #expect(try await node.sh("docker inspect -f '\(format)' $(docker ps -q)") == #"{"a":"b"}"#)
        try await node.sh(
            "docker service create -d --name windows --restart-condition none --credential-spec file://a.json whoami")
        try await eventually("the task is refused") {
            try await node.sh("docker service ps --no-trunc windows").contains("credentialspec=file://a.json")
        }
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `localhost reaches all tasks, and a subnet can be chosen by its size`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, managers: 1)[1]
        try await node.sh("docker service create -q --name web --replicas 2 -p 8080:80 whoami")
        #expect(try await node.sh("for i in 1 2 3 4; do curl -s localhost:8080; done | grep Hostname | sort -u | wc -l") == "2")
        try await node.sh("for name in a b; do docker network create -d overlay --subnet 0.0.0.0/26 $name; done")
        #expect(
            try await node.sh("docker network inspect -f '{{(index .IPAM.Config 0).Subnet}}' a b") == "10.0.1.0/26\n10.0.1.64/26")
        #expect(try await node.attempt("docker network create -d overlay --config-from a c").errorText.contains("do not support"))
    }
}
