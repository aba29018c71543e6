import Foundation
import IPAddresses
import Processes
import TestRequirements
import Testing

/// Published ports, virtual addresses and service names in swarm networks.
@Suite(.needsHosts, .serialized)
struct MeshTests {
    private static let sleeper = ServicesTests.sleeper

    @Test(arguments: Orchestrator.underTest)
    func `a published port balances requests on every node`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 2)
        let manager = cluster[1]
        try await manager.sh("docker service create -q --name web --replicas 2 -p 8080:80 whoami")
        // Two tasks on three nodes, so one node has none.
        for host in cluster.hosts {
            for target in cluster.hosts {
                try await eventually("\(target.name) answers \(host.name) with both") {
                    try await host.answers("http://\(target.address):8080/", 4).count == 2
                }
            }
            try await eventually("\(host.name) answers itself") {
                try await host.answers("http://127.0.0.1:8080/", 2).count == 2
            }
        }
        // Round robin: ten requests, five for each task.
        let said = try await manager.sh("for i in 0 1 2 3 4 5 6 7 8 9; do curl -sm 5 http://\(cluster[2].address):8080/; done")
        let names = said.split(separator: "\n").filter { $0.hasPrefix("Hostname: ") }
        #expect(Dictionary(grouping: names) { $0 }.mapValues(\.count).values.sorted() == [5, 5], "\(names)")

        try await manager.sh("docker service update -q --publish-rm 8080:80 --publish-add 8081:80 web")
        try await eventually("the other port answers") { try await cluster[3].answers("http://127.0.0.1:8081/", 4).count == 2 }
        for host in cluster.hosts {
            #expect(try await host.attempt("curl -sm 5 http://\(host.address):8080/").status == 7, "refused at once")
        }
        try await manager.sh("docker service rm web")
        try await eventually("the port is closed") {
            try await cluster[2].attempt("curl -sm 5 http://\(cluster[3].address):8081/").status == 7
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a service gets its published port when another program releases it`(_ orchestrator: Orchestrator) async throws {
        let manager = try await Cluster(orchestrator, managers: 1)[1]
        // Without a network of its own, the container ends as quietly as a program of the node.
        try await manager.sh("docker run -d --name other --network host busybox httpd -f -p 0.0.0.0:8080")
        try await eventually("the other program listens") {
            try await manager.attempt("curl -sm 5 http://127.0.0.1:8080/").succeeded
        }
        try await manager.sh("docker service create -q --name web -p 8080:80 whoami")
        try await manager.sh("docker rm -f other")
        try await eventually("the service answers") {
            try await manager.answers("http://\(manager.address):8080/", 1).count == 1
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `services find each other only in shared networks`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 2)
        let manager = cluster[1]
        // A DNS server needs port 53 of the node, which must not disturb the names of the swarm.
        try await manager.sh("docker service create -q --name dns --mode global -p mode=host,published=53,target=80 whoami")
        for name in ["front", "back"] { try await manager.sh("docker network create -d overlay \(name)") }
        try await manager.sh("docker service create -q --name web --mode global --network name=front,alias=www whoami")
        try await manager.sh(
            "docker service create -q --name asker --mode global --hostname 'on-{{.Node.Hostname}}' --network front \(Self.sleeper)"
        )
        try await manager.sh("docker service create -q --name rr --replicas 3 --endpoint-mode dnsrr --network front whoami")
        try await manager.sh("docker service create -q --name stranger --network back \(Self.sleeper)")
        let virtual = try await manager.sh(
            "docker service inspect -f '{{range .Endpoint.VirtualIPs}}{{.Addr}}{{end}}' web"
        ).split(separator: "/")[0]
        for host in cluster.hosts {
            let asker = try await host.container(of: "asker")
            try await eventually("all three tasks answer \(host.name)") {
                try await host.sh("docker exec \(asker) sh -c 'for i in 1 2 3; do wget -T 5 -qO- http://web/; done'")
                    .names.count == 3
            }
            #expect(try await host.addresses(of: "web", in: asker) == [String(virtual)])
            #expect(try await host.addresses(of: "www", in: asker) == [String(virtual)])
            #expect(try await host.addresses(of: "tasks.web", in: asker).count == 3)
            #expect(try await host.addresses(of: "rr", in: asker).count == 3)
            // Tasks can also be found by their container name, on any node.
            let task = try await manager.sh("docker service ps --no-trunc --format '{{.Name}}.{{.ID}}' rr | head -n 1")
            #expect(try await host.addresses(of: task, in: asker).count == 1)
            #expect(try await host.sh("docker exec \(asker) ping -c 1 -W 5 \(virtual)").contains("1 packets received"))
            for other in cluster.hosts {
                for name in ["on-\(other.name)", try await other.container(of: "asker")] {
                    #expect(try await host.addresses(of: name, in: asker).count == 1, "\(name) on \(host.name)")
                }
            }
            #expect(try await host.answers("http://\(host.address):53/", 1).count == 1)
        }
        let stranger = try #require(
            try await manager.sh("docker service ps --filter desired-state=running --format '{{.Node}}' stranger")
                .split(separator: "-").last.flatMap { Int($0) })
        let container = try await cluster[stranger].container(of: "stranger")
        #expect(try await cluster[stranger].addresses(of: "web", in: container) == [])
        #expect(
            try await cluster[stranger].attempt("docker exec \(container) wget -T 3 -qO- http://\(virtual)/").succeeded == false)
    }

    @Test(arguments: Orchestrator.underTest)
    func `large packets and transfers pass between nodes`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let manager = cluster[1]
        try await manager.sh("docker network create -d overlay front")
        try await manager.sh(
            """
            docker service create -q --name files --constraint node.hostname==node-2 --network front busybox sh -c \
            'mkdir /www && dd if=/dev/urandom of=/www/big bs=1M count=20 2>/dev/null && exec httpd -f -p 80 -h /www'
            """)
        try await manager.sh(
            "docker service create -q --name asker --constraint node.hostname==node-1 --network front \(Self.sleeper)")
        let sum = try await cluster[2].sh("docker exec \(cluster[2].container(of: "files")) md5sum /www/big").prefix(32)
        let asker = try await manager.container(of: "asker")
        try await eventually("the file arrives intact") {
            try await manager.sh("docker exec \(asker) sh -c 'wget -T 20 -qO- http://files/big | md5sum'").prefix(32) == sum
        }
        // The largest packet that the network can carry.
        #expect(try await manager.sh("docker exec \(asker) ping -c 1 -W 5 -s 1400 tasks.files").contains("1 packets received"))
        #expect(try await manager.sh("docker exec \(asker) cat /sys/class/net/eth0/mtu") == "1450")
    }

    @Test(arguments: Orchestrator.underTest)
    func `no request fails during a service update`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 2)
        let manager = cluster[1]
        try await manager.sh(
            """
            docker service create -q --name web --replicas 3 -p 8080:80 --update-order start-first --update-monitor 100ms \
            --health-cmd 'wget -q -O /dev/null http://127.0.0.1/' --health-interval 500ms whoami
            """)
        try await eventually("all tasks answer") { try await cluster[2].answers("http://127.0.0.1:8080/", 6).count == 3 }
        async let load = cluster[2].load("http://\(cluster[3].address):8080/", seconds: 15)
        try await manager.sh("docker service update -q --env-add V=2 web")
        try await eventually("the update is completed") {
            try await manager.sh("docker service inspect -f '{{.UpdateStatus.State}}' web") == "completed"
        }
        let (asked, failed) = try await load
        #expect(asked > 100 && failed == [], "\(asked) requests, failed: \(failed)")
    }

    @Test(arguments: Orchestrator.underTest)
    func `requests avoid a lost node until it returns`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 2)
        let manager = cluster[1]
        try await manager.sh("docker service create -q --name web --mode global -p 8080:80 whoami")
        try await eventually("all tasks answer") { try await cluster[2].answers("http://127.0.0.1:8080/", 6).count == 3 }
        try await cluster.powerOff([cluster[3]])
        try await eventually("the others answer at once, again and again", within: .seconds(60)) {
            let said = try await cluster[2].attempt(
                "for i in 1 2 3 4 5 6; do curl -sfm 1 http://127.0.0.1:8080/ || exit 1; done")
            return said.succeeded && said.text.names.count == 2
        }
        try await cluster.powerOn([cluster[3]])
        try await eventually("all tasks answer again", within: .seconds(60)) {
            try await cluster[2].answers("http://\(cluster[3].address):8080/", 6).count == 3
        }
    }

    /// The engine learns of an exit from the container's shim, which the test holds.
    @Test(arguments: Orchestrator.swarmdOnly)
    func `requests avoid a task that has crashed before the engine reports it`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (manager, worker) = (cluster[1], cluster[2])
        try await manager.sh("docker service create -q --name web --mode global -p 8080:80 whoami")
        try await eventually("both tasks answer") { try await manager.answers("http://127.0.0.1:8080/", 4).count == 2 }
        let process = try await worker.sh("docker inspect -f '{{.State.Pid}}' \(worker.container(of: "web"))")
        let shim = try await worker.sh("ps -o ppid= \(process)")
        try await worker.sh("kill -STOP \(shim) && kill -KILL \(process)")
        for host in cluster.hosts {
            try await eventually("\(host.name) avoids it") { try await host.answers("http://127.0.0.1:8080/", 4).count == 1 }
        }
        #expect(try await manager.sh("docker service ps -q web | wc -l") == "2")
        try await worker.sh("kill -CONT \(shim)")
        try await eventually("it has failed") { try await manager.sh("docker service ps --no-trunc web").contains("exit (137)") }
    }

    /// Stops with the engine in the original, so this applies to swarmd only.
    @Test(arguments: Orchestrator.swarmdOnly)
    func `no request fails while managers fail`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        try await cluster[1].sh("docker service create -q --name web --replicas 3 -p 8080:80 whoami")
        try await eventually("all tasks answer") { try await cluster[2].answers("http://127.0.0.1:8080/", 6).count == 3 }
        async let load = cluster[2].load("http://\(cluster[1].address):8080/", seconds: 20)
        try await Task.sleep(for: .seconds(1))
        try await cluster[1].killSwarmd()
        try await eventually("there is a new leader") { try await cluster.leader(at: cluster[2]).map { $0 != "node-1" } ?? false }
        try await cluster[1].startSwarmd()
        let (asked, failed) = try await load
        #expect(asked > 100 && failed == [], "\(asked) requests, failed: \(failed)")
    }

    /// An extension of swarmd.
    @Test(arguments: Orchestrator.swarmdOnly)
    func `services can see the real client addresses`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 2)
        let manager = cluster[1]
        let label = "swarmlab.ingress.source-ip"
        try await manager.sh("docker service create -q --name web --mode global -p 8080:80 whoami")
        try await cluster.running(3, of: "web")
        let containers = try await cluster.containers(of: "web")
        let entry: Set = ["10.0.0"]
        let client: Set = ["10.77.0.1"]
        for keeps in [false, true, false, true] {
            try await manager.sh("docker service update -q --label-\(keeps ? "add \(label)=keep" : "rm \(label)") web")
            for host in cluster.hosts {
                try await eventually("through \(host.name) \(keeps ? "all see the client" : "all see the node")") {
                    let seen = try await Host.outside(
                        "for i in 1 2 3; do curl -sfm 3 http://\(host.address):8080/ || exit 1; done")
                    return seen.names.count == 3 && seen.clients == (keeps ? client : entry)
                }
            }
        }
        #expect(try await cluster.containers(of: "web") == containers)
        // Nodes as clients: other nodes see their real address, and so do their own tasks.
        for host in cluster.hosts {
            for target in cluster.hosts {
                let seen = try await host.sh("for i in 1 2 3; do curl -sfm 3 http://\(target.address):8080/ || exit 1; done")
                #expect(seen.names.count == 3 && seen.clients == (host == target ? ["10.0.0"] : [host.address]))
            }
        }
        let seen = try await Host.outside("for i in $(seq 30); do curl -sfm 3 http://\(cluster[2].address):8080/ || exit 1; done")
        let names = seen.split(separator: "\n").filter { $0.hasPrefix("Hostname: ") }
        #expect(Dictionary(grouping: names) { $0 }.mapValues(\.count).values.sorted() == [10, 10, 10])

        try await checkTransfers(cluster, label: label)
        try await checkRepairs(cluster)
        try await manager.sh("docker service rm web much")
        for host in cluster.hosts {
            try await eventually("nothing is left on \(host.name)") {
                try await host.sh(
                    "nft list tables | grep 'ip swarmd$'; grep -l 1 /proc/sys/net/ipv4/conf/swb-*/accept_local; true") == ""
            }
        }
    }

    /// Sends large streams and datagrams to the last node by way of the first.
    private func checkTransfers(_ cluster: Cluster, label: String) async throws {
        try await cluster[1].sh(
            """
            docker service create -q --name much --constraint node.hostname==node-3 --label \(label)=keep -p 8081:80 -p 8082:81 \
            -p 8082:81/udp busybox sh -c \
            'mkdir /www && dd if=/dev/urandom of=/www/big bs=1M count=20 2>/dev/null && exec httpd -f -p 80 -h /www'
            """)
        try await cluster[3].serve(in: cluster[3].container(of: "much"))
        try await eventually("streams and datagrams arrive intact in both directions") {
            try await Host.outside(
                """
                curl -sfm 20 -o $SWARMLAB_BED_FILES/big http://\(cluster[1].address):8081/big && python3 - <<'END'
                import hashlib, os, socket
                data = open(os.environ["SWARMLAB_BED_FILES"] + "/big", "rb").read()
                stream = socket.create_connection(("\(cluster[1].address)", 8082), 5)
                stream.sendall(data)
                stream.shutdown(socket.SHUT_WR)
                assert stream.recv(100).decode() == "10.77.0.1 " + hashlib.md5(data).hexdigest() and len(data) == 20 << 20
                for size in (1, 1400, 9000):
                    datagrams = socket.socket(type=socket.SOCK_DGRAM)
                    datagrams.settimeout(5)
                    datagrams.sendto(data[:size], ("\(cluster[1].address)", 8082))
                    assert datagrams.recv(10000) == b"10.77.0.1 " + data[:size]
                print("well")
                END
                """) == "well"
        }
    }

    /// Deletes rules and disables links; requests to the service `web` must soon arrive with the client's address again.
    private func checkRepairs(_ cluster: Cluster) async throws {
        let devices = try await cluster[3].sh("ip -o link | grep -o 'sw[bv]-[a-z0-9]*' | sort -u").split(separator: "\n")
        for damage in ["nft delete table ip swarmd"] + devices.map({ "ip link set \($0) down" }) {
            try await cluster[3].sh(damage)
            try await eventually("the damage is repaired: \(damage)") {
                let seen = try await Host.outside(
                    "for i in 1 2 3; do curl -sfm 1 http://\(cluster[1].address):8080/ || exit 1; done")
                return seen.names.count == 3 && seen.clients == ["10.77.0.1"]
            }
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `internal networks have no access to the outside`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let manager = cluster[1]
        try await manager.sh("docker network create -d overlay --internal inner")
        try await manager.sh("docker network create -d overlay outer")
        try await manager.sh("docker service create -q --name in --network inner \(Self.sleeper)")
        try await manager.sh("docker service create -q --name both --network inner --network outer \(Self.sleeper)")
        let registry = "http://10.77.0.1:27315/v2/"
        let both = try await manager.container(of: "both")
        try await eventually("a container in both networks has access") {
            try await manager.attempt("docker exec \(both) wget -T 3 -qO- \(registry)").succeeded
        }
        let inner = try await manager.container(of: "in")
        #expect(try await manager.attempt("docker exec \(inner) wget -T 3 -qO- \(registry)").succeeded == false)
        #expect(try await manager.addresses(of: "both", in: inner).count == 1)
    }

    @Test(arguments: Orchestrator.underTest)
    func `an internal network is closed to its node, and a local network leads out`(_ orchestrator: Orchestrator) async throws {
        let manager = try await Cluster(orchestrator, managers: 1)[1]
        try await manager.sh(
            """
            set -e; docker network create -d overlay --attachable --internal --subnet 10.9.0.0/28 closed; docker network create side
            docker run -d --name hidden --network closed -p 8081:80 whoami; docker run -d --name asker --network closed \(Self.sleeper)
            """)
        try await eventually("the server answers in its network") {
            try await manager.attempt("docker exec asker wget -T 3 -qO- hidden").succeeded
        }
        for address in ["localhost", manager.address] {
            #expect(try await !manager.attempt("curl -sm 3 \(address):8081").succeeded)
        }
        let greetings = "for last in $(seq 14); do nc -w 2 10.9.0.$last 22 </dev/null & done 2>/dev/null; wait"
        #expect(try await manager.sh("docker exec asker sh -c '\(greetings)'") == "")

        let outward = "docker exec asker wget -T 3 -qO- http://10.77.0.1:27315/v2/"
        try await manager.sh("docker network create --internal shut && docker network connect shut asker")
        #expect(try await !manager.attempt(outward).succeeded)
        try await manager.sh("docker network connect side asker && docker network connect side hidden")
        for line in [outward, "curl -sm 3 localhost:8081"] {
            try await eventually(line, within: .seconds(20)) { try await manager.attempt(line).succeeded }
        }
    }

    /// The test environment shares the hosts' network without being a node.
    @Test(arguments: Orchestrator.swarmdOnly)
    func `outsiders cannot inject packets into a network`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (peer, worker) = (cluster[1], cluster[2])
        try await peer.sh("docker network create -d overlay --attachable front")
        try await peer.sh("docker pull -q busybox && docker run -d --network front busybox sleep 1000")
        try await worker.sh("docker pull -q busybox")
        try await worker.sh("docker run -d --name ear --network front busybox sleep 1000")
        let inspect = "docker network inspect -f"
        let identifier = try await peer.sh(
            "\(inspect) '{{index .Options \"com.docker.network.driver.overlay.vxlanid_list\"}}' front")
        func address(_ host: Host) async throws -> [UInt8] {
            try await host.sh("\(inspect) '{{range .Containers}}{{.IPv4Address}}{{end}}' front")
                .prefix { $0 != "/" }.split(separator: ".").compactMap { UInt8($0) }
        }
        let datagram = VXLANDatagram(
            network: try #require(UInt32(identifier)), from: try await address(peer), to: try await address(worker), port: 9999,
            text: "forged")
        // No process listens there; the container's kernel counts incoming datagrams.
        func arrived() async throws -> Int {
            let counted = try await worker.sh("docker exec ear grep Udp: /proc/net/snmp").split(separator: "\n")
            return try #require(counted.last?.split(separator: " ").dropFirst(2).first.flatMap { Int($0) }, "\(counted)")
        }
        let forged = try await Command("bash", ["-c", datagram.sending(to: worker)]).run()
        #expect(forged.succeeded, "\(forged.errorText)")
        // The same datagram arrives if a node sends it, which proves that it is well-formed.
        try await peer.sh("bash", input: datagram.sending(to: worker))
        try await eventually("the node's datagram arrives") { try await arrived() > 0 }
        #expect(try await arrived() == 1)
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `removed networks leave nothing behind`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let manager = cluster[1]
        try await manager.sh("docker network create -d overlay front")
        try await manager.sh("docker service create -q --name web --mode global --network front -p 8080:80 whoami")
        func links(_ host: Host) async throws -> Int {
            try await host.sh("ip -o link | grep -c '^[0-9]*: sw[bv]-' || true").split(separator: "\n").last.flatMap { Int($0) }
                ?? 0
        }
        for host in cluster.hosts { #expect(try await links(host) == 4) }
        // Deleted links are restored.
        let tunnel = try await cluster[2].sh("ip -o link | grep -o 'swv-[a-z0-9]*' | sort -u | head -n 1")
        try await cluster[2].sh("ip link del \(tunnel); nft delete table inet swarmd")
        try await eventually("the damage is repaired") {
            let ports = try await cluster[2].answers("http://\(cluster[2].address):8080/", 4).count
            let names = try await links(cluster[2])
            return ports == 2 && names == 4
        }
        try await manager.sh("docker service rm web")
        try await eventually("the network is removed from all hosts") {
            for host in cluster.hosts {
                let links = try await links(host)
                let engine = try await host.sh("docker -H unix:///run/swarmd/engine.sock network ls -q --filter name=front")
                if links != 2 || engine != "" { return false }
            }
            return true
        }
        try await manager.sh("docker network rm front")
        try await cluster[2].sh("docker swarm leave")
        #expect(try await links(cluster[2]) == 0)
        #expect(try await cluster[2].sh("nft list tables | grep -c swarmd || true") == "0")
        #expect(try await cluster[2].sh("docker network ls -q --filter driver=overlay") == "")
    }
}

extension Host {
    /// Returns the service's running container on this host.
    func container(of service: String) async throws -> String {
        let list = try await sh("docker ps -q --filter label=com.docker.swarm.service.name=\(service)")
        return try #require(list.split(separator: "\n").first.map(String.init), "\(name) has no container of \(service)")
    }

    /// Sends requests, all of which must succeed, and returns the names of the containers that answered.
    func answers(_ url: String, _ count: Int) async throws -> Set<String> {
        try await sh("for i in $(seq \(count)); do curl -sfm 3 \(url) || exit 1; done").names
    }

    /// Resolves a name inside a container (IPv4 only).
    func addresses(of name: String, in container: String) async throws -> [String] {
        let result = try await attempt("docker exec \(container) nslookup -type=a \(name)")
        // The first address is the name server's.
        return result.text.split(separator: "\n").filter { $0.hasPrefix("Address") }.dropFirst()
            .compactMap { $0.split(separator: " ").last.map(String.init) }.sorted()
    }

    /// Runs a shell command outside of the hosts, at 10.77.0.1.
    static func outside(_ line: String) async throws -> String {
        var command = Command("bash", ["-c", line])
        command.timeout = .seconds(60)
        let result = try await command.run()
        guard result.succeeded else { throw CommandError.failed(command: line, status: result.status, message: result.errorText) }
        return result.text.trimmingCharacters(in: .whitespacesAndNewlines)
    }

    /// Serves port 81 inside a container for a minute. It answers with the client's address, and the checksum of a stream or the
    /// text of a datagram.
    func serve(in container: String) async throws {
        let key = try await sh("docker inspect -f '{{.NetworkSettings.SandboxKey}}' \(container)").replacing(
            "/var/run/", with: "/run/")
        _ = try await Self.outside(
            """
            nsenter --net=$NODES/\(name)\(key) timeout 60 python3 - >/dev/null 2>&1 <<'END' &
            import hashlib, socket, threading
            streams, datagrams = socket.create_server(("", 81)), socket.socket(type=socket.SOCK_DGRAM)
            datagrams.bind(("", 81))
            def answer():
                while True:
                    data, peer = datagrams.recvfrom(10000)
                    datagrams.sendto(peer[0].encode() + b" " + data, peer)
            threading.Thread(target=answer, daemon=True).start()
            while True:
                stream, peer = streams.accept()
                sum = hashlib.md5()
                while data := stream.recv(1 << 16):
                    sum.update(data)
                stream.sendall(f"{peer[0]} {sum.hexdigest()}".encode())
                stream.close()
            END
            """)
    }

    /// Sends requests continuously, one after the other.
    ///
    /// - Returns: the number of requests, and curl's exit status for each failure.
    func load(_ url: String, seconds: Int) async throws -> (asked: Int, failed: [String]) {
        let lines = try await sh(
            """
            end=$(($(date +%s) + \(seconds))); n=0
            while [ $(date +%s) -lt $end ]; do
              curl -sfm 3 -o /dev/null \(url) || echo "$? after $n"; n=$((n + 1)); sleep 0.02
            done; echo $n
            """
        ).split(separator: "\n").map(String.init)
        return (Int(lines.last ?? "") ?? 0, Array(lines.dropLast()))
    }
}

extension String {
    /// The containers that answered, according to `whoami`.
    fileprivate var names: Set<String> {
        Set(split(separator: "\n").filter { $0.hasPrefix("Hostname: ") }.map(String.init))
    }

    /// The clients' addresses according to `whoami`; shortened to the prefix for the ingress network.
    fileprivate var clients: Set<String> {
        let addresses = split(separator: "\n").filter { $0.hasPrefix("RemoteAddr: ") }.compactMap {
            $0.split(whereSeparator: { " :".contains($0) }).dropFirst().first
        }
        return Set(addresses.map { $0.hasPrefix("10.0.0.") ? "10.0.0" : String($0) })
    }
}
