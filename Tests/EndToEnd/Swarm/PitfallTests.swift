import Processes
import TestRequirements
import Testing

/// Failures of Docker's Swarm mode that swarmd has, too.
@Suite(.needsHosts, .serialized)
struct PitfallTests {
    private static let slowStart = "--health-cmd false --health-start-period 1h"

    private static func stack(_ name: String) -> String {
        """
        echo '{"version": "3.9", "services": {"app": {"image": "busybox", "command": "sleep 1d", "deploy": {"endpoint_mode": "dnsrr"}}}}' \
            | docker stack deploy -d -c - \(name)
        """
    }

    /// Runs a task on the worker, whose replacement on the manager never becomes healthy, and drains the worker.
    private func drain(_ cluster: Cluster) async throws {
        try await cluster[2].sh("mkdir /tmp/state; touch /tmp/state/ready")
        try await cluster[1].sh(
            """
            set -e; mkdir /tmp/state; docker node update --availability pause node-1
            docker service create -q --name web --update-order start-first --mount type=bind,src=/tmp/state,dst=/state --stop-signal KILL \
                --health-cmd 'test -e /state/ready' --health-interval 1s --health-start-period 1h busybox sleep 1d
            docker node update --availability active node-1; docker node update --availability drain node-2
            """)
        try await eventually("the replacement starts") { try await cluster.tasks("web").contains("web.1 node-1 Starting") }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a drain stops a task first, and a drained node starts no container in a swarm network`(_ orchestrator: Orchestrator)
        async throws
    {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        try await cluster[1].sh("docker network create -d overlay --attachable open")
        try await cluster[2].sh("docker run -d --name own --stop-signal KILL --network open busybox sleep 1d")
        try await drain(cluster)
        #expect(try await cluster[2].sh("docker ps -q -f name=web") == "")
        for command in ["restart own", "run --network open busybox true"] {
            #expect(
                try await cluster[2].attempt("docker \(command)").errorText.contains("context deadline exceeded"), "\(command)")
        }
        #expect(try await cluster[2].sh("docker ps -q") == "")
    }

    /// Leaves a swarm without a leader: its only manager is locked. Each node has a stopped container in an overlay network.
    private func lockManager(_ cluster: Cluster) async throws -> String {
        try await cluster[1].sh("docker network create -d overlay --attachable open; docker swarm update --autolock")
        for host in cluster.hosts {
            try await host.sh("docker run -d --name own --stop-signal KILL --network open busybox sleep 1d && docker stop own")
        }
        let key = try await cluster[1].sh("docker swarm unlock-key -q")
        try await cluster[1].sh("systemctl restart docker")
        try await eventually("the manager is locked") { try await cluster[1].sh("docker info").contains("Swarm: locked") }
        return key
    }

    @Test(arguments: Orchestrator.underTest)
    func `without a leader, no container starts in a swarm network`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (manager, worker) = (cluster[1], cluster[2])
        let key = try await lockManager(cluster)
        #expect(
            try await manager.attempt("docker start own").errorText.contains("invalid cluster node while attaching to network"))
        expect(
            try await worker.attempt("docker restart own 2>&1").text.trimmingCharacters(in: .newlines),
            matches: "Error response from daemon: Cannot restart container own: Could not attach to network [a-z0-9]{25}: "
                + "context deadline exceeded")
        for host in cluster.hosts { #expect(try await host.sh("docker ps -q; docker run --rm busybox echo local") == "local") }

        try await manager.sh("echo \(key) | docker swarm unlock")
        for host in cluster.hosts {
            try await eventually("the container starts") { try await host.attempt("docker start own").succeeded }
        }
        try await worker.sh("docker stop own")
        try await cluster.powerOff([worker])
        try await eventually("the worker is removed") { try await manager.attempt("docker node rm --force node-2").succeeded }
        try await cluster.powerOn([worker])
        #expect(try await !worker.attempt("docker start own").succeeded)
    }

    @Test(arguments: Orchestrator.underTest)
    func `specs and filters that Docker does not understand are not understood`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let node = cluster[1]
        let create = "docker service create -d --restart-condition none --name"
        let templated = try await node.attempt("\(create) a --label tier=1 -e 'T={{.Service.Labels.tier}}' busybox true")
        #expect(templated.errorText.contains(#"map has no entry for key "tier""#), "\(templated.errorText)")

        try await node.sh("echo x | docker secret create x -; \(create) b --secret source=x,uid=app busybox true")
        try await eventually("the task with a named owner fails") {
            try await node.sh("docker service ps --no-trunc b").contains(#"strconv.Atoi: parsing "app": invalid syntax"#)
        }

        try await node.sh(
            """
            set -e; post() { curl -sf --unix-socket /run/docker.sock --json "$2" "engine/$1"; }
            post "swarm/update?version=$(curl -s --unix-socket /run/docker.sock engine/swarm | jq .Version.Index)" \
                '{"Name": "default", "TaskDefaults": {"LogDriver": {"Name": "none"}}}'
            post services/create '{"Name": "c", "TaskTemplate": {"ContainerSpec":
                {"Image": "busybox", "Args": ["sleep", "1d"], "Hosts": ["10.9.9.2 first second"]}}}'
            """)
        try await cluster.running(1, of: "c")
        let settings = "docker inspect -f '{{.HostConfig.ExtraHosts}} {{.HostConfig.LogConfig.Type}}' $(docker ps -q)"
        #expect(try await node.sh(settings) == "[first:10.9.9.2] json-file")

        try await node.sh("docker network create -d overlay shop_back; \(create) d --replicas 0 --network shop_back busybox")
        for (filter, isListed) in [
            ("name=shop_back", true), ("name=shop", false), ("name=back", false), ("dangling=true", true),
            ("dangling=false", false),
        ] {
            #expect(try await node.sh("docker network ls -f \(filter)").contains("shop_back") == isListed, "\(filter)")
        }
        try await node.sh("docker service scale d=1 -d; docker service update -d --args 'sleep 1d' d")
        try await eventually("a network on the node is found by a part of its name") {
            try await node.sh("docker network ls -f name=back").contains("shop_back")
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a finished global job ignores a later node, and docker_gwbridge outlasts the swarm`(_ orchestrator: Orchestrator)
        async throws
    {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        try await cluster[1].sh(
            """
            set -e; docker node update --availability drain node-2; docker service create -q --name once --mode global-job busybox true
            docker node update --availability active node-2; docker service create -q --name web --mode global whoami
            """)
        #expect(try await cluster[1].sh("docker service ps --format '{{.Node}}' once") == "node-1")
        try await cluster[2].sh("docker swarm leave && docker network rm docker_gwbridge")
    }

    /// Creates three pending tasks in a subnet that has six addresses, and then a second service. The gateway and the services take three.
    private func crowdSubnet(on node: Host) async throws {
        let create = "docker service create -d --network tiny --stop-signal KILL --name"
        try await node.sh(
            """
            set -e; docker network create -d overlay --subnet 10.9.0.0/29 tiny
            \(create) stuck --replicas 3 --constraint node.labels.zone==none busybox sleep 1d
            until [ "$(docker service ps stuck | grep -c 'no suitable node')" = 3 ]; do sleep 0.2; done
            \(create) web busybox sleep 1d
            """)
    }

    @Test(arguments: Orchestrator.underTest)
    func `pending tasks exhaust a subnet, and no error says so`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let node = cluster[1]
        let format = "docker service ps --no-trunc --format '{{.CurrentState}}:{{.Error}}' web"
        try await crowdSubnet(on: node)
        try await Task.sleep(for: .seconds(5))
        expect(try await node.sh(format), matches: "New [^:]*:")

        // The task takes the only free address, so its node gets none.
        try await node.sh("docker service scale -d stuck=2")
        try await eventually("the task is rejected") {
            try await node.sh(format).contains("node is missing network attachments, ip addresses may be exhausted")
        }
        try await node.sh("docker service rm stuck")
        try await cluster.running(1, of: "web")
    }

    @Test(arguments: Orchestrator.underTest)
    func `a proxy does not start before its upstream is ready`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, managers: 1)[1]
        try await node.sh(
            """
            set -e; docker network create -d overlay open; docker service create -d --name api --network open \(Self.slowStart) whoami
            echo 'server { listen 80; location / { proxy_pass http://api:80; } }' | docker config create px -
            docker service create -d --name proxy --network open --restart-condition none \
                --config src=px,target=/etc/nginx/conf.d/default.conf nginx
            """)
        try await eventually("the proxy fails") {
            try await node.sh("docker logs $(docker ps -aq -f name=proxy) 2>&1").contains(#"host not found in upstream "api""#)
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a stack cannot be deployed until its former network is gone`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let node = cluster[1]
        try await node.sh(Self.stack("s"))
        try await cluster.running(1, of: "s_app")
        let again = try await node.attempt("docker stack rm s; \(Self.stack("s"))")
        #expect(again.errorText.contains("network s_default not found"), "\(again.errorText)")
        #expect(try await node.attempt("docker network create -d overlay s_default").errorText.contains("already exists"))
        try await eventually("the network is gone") { try await !node.attempt("docker network inspect s_default").succeeded }
        try await node.sh(Self.stack("s"))
    }

    @Test(arguments: Orchestrator.underTest)
    func `a restart of the engine removes the containers of tasks, and a power failure keeps them`(_ orchestrator: Orchestrator)
        async throws
    {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let node = cluster[1]
        func expectRemains(_ count: Int, ofTasks tasks: Int, at location: SourceLocation = #_sourceLocation) async throws {
            let counts = """
                docker service ps -q s | wc -l; docker ps -q | wc -l
                docker ps -aq | wc -l; docker service logs --raw s | grep -c up
                """
            try await eventually("\(count) containers of \(tasks) tasks remain", within: .seconds(60), at: location) {
                try await node.attempt(counts).text == "\(tasks)\n1\n\(count)\n\(count)\n"
            }
        }
        try await node.sh(
            """
            docker service create -q --name s --restart-delay 0s --stop-signal KILL --mount dst=/data busybox sh -c 'echo up; sleep 1d'
            docker kill $(docker ps -q)
            """)
        try await expectRemains(2, ofTasks: 2)
        try await cluster.powerOff([node])
        try await cluster.powerOn([node])
        try await expectRemains(3, ofTasks: 3)
        try await node.sh("systemctl restart docker")
        try await expectRemains(1, ofTasks: 4)
        // Docker may close its store of volumes before the last task has stopped.
        try await eventually("the volumes are gone") { try await ["1", "2"].contains(node.sh("docker volume ls -q | wc -l")) }
        #expect(try await node.sh("docker service ps --no-trunc --format '{{.Error}}' s").contains("No such container: s.1."))
    }

    @Test(arguments: Orchestrator.underTest, ["systemctl stop docker docker.socket", "docker swarm leave --force"])
    func `two of three managers take the quorum with them`(_ orchestrator: Orchestrator, command: String) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        try await cluster[2].sh(command)
        try await eventually("the manager is unreachable") { try await cluster.nodes()[1].hasSuffix("Unreachable") }
        try await cluster[3].sh(command)
        #expect(try await !cluster[1].attempt("echo x | timeout 8 /usr/bin/docker config create c -").succeeded)
        try await eventually("there is no leader") {
            try await cluster[1].attempt("docker node ls").errorText.contains("not have a leader")
        }
        #expect(try await cluster[1].sh("docker info -f '{{.Swarm.ControlAvailable}}'") == "true")
        guard command.hasPrefix("systemctl") else { return }
        try await cluster[3].sh("systemctl start docker")
        try await eventually("the quorum is back") { try await cluster.leader(at: cluster[3]) != nil }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a lost node and a stopped leader are replaced after Docker's times`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        try await cluster[1].sh("docker service create -q --name web --mode global whoami")
        var start = ContinuousClock.now
        try await cluster.powerOff([cluster[3]])
        try await eventually("the node is down") { try await cluster.nodes()[2].contains("Down") }
        // Only lower limits, which a busy host cannot break.
        #expect(.now - start > .seconds(8))
        try await eventually("its task still shows as running") {
            try await cluster.tasks("web", filter: "desired-state=shutdown").contains { $0.hasSuffix("node-3 Running") }
        }
        try await cluster.powerOn([cluster[3]])
        try await eventually("the node is back") { try await cluster.nodes()[2].hasPrefix("node-3 Ready Active Reachable") }

        let leader = try await cluster.leader(at: cluster[1])
        let others = cluster.hosts.filter { $0.name != leader }
        start = .now
        try await #require(cluster.hosts.first { $0.name == leader }).sh("systemctl stop docker docker.socket")
        try await eventually("another manager leads", within: .seconds(90)) {
            others.map(\.name).contains(try await cluster.leader(at: others[0]) ?? "")
        }
        #expect(.now - start > .seconds(8))
    }

    // Docker's Swarm mode needs the module ip_vs for published ports and virtual addresses, which not every host has.
    @Test(arguments: Orchestrator.swarmdOnly)
    func `tasks do not see their clients, nodes do not reach tasks, and a lost leader's tasks get no connections`(
        _ orchestrator: Orchestrator
    ) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let worker = cluster[2]
        try await cluster[1].sh(
            "docker network create -d overlay open; docker service create -q --name web --mode global --network open -p 8080:80 whoami"
        )
        let ask = Command("curl", ["-sm", "1", "--noproxy", "*", "http://\(worker.address):8080/"])
        for _ in 1...2 { #expect(try await ask.output().contains("RemoteAddr: 10.0.0.")) }
        let address = try await worker.sh("docker inspect -f '{{.NetworkSettings.Networks.open.IPAddress}}' $(docker ps -q)")
        #expect(try await worker.attempt("curl -sm 3 \(address)").status == 7)
        try await cluster.powerOff([cluster[1]])
        try await eventually("both tasks in turn are the worker's") {
            try await ask.run().succeeded ? try await ask.run().succeeded : false
        }
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a rebooted node sends no connections to its former tasks while it has no manager`(_ orchestrator: Orchestrator)
        async throws
    {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 2)
        let worker = cluster[2]
        try await cluster[1].sh(
            "docker service create -q --name web --mode global --constraint node.role==worker -p 8080:80 whoami")
        try await cluster.powerOff([cluster[1]])
        try await worker.sh("sync")
        try await cluster.powerOff([worker])
        try await cluster.powerOn([worker])
        let ask = Command("curl", ["-sm", "10", "--noproxy", "*", "http://\(worker.address):8080/"])
        try await eventually("the other worker's task answers") { try await ask.run().succeeded }
        for _ in 1...4 { #expect(try await ask.run().succeeded) }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a stack that replaces another gets a new subnet, and docker_gwbridge stays`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let gateway = "docker network inspect -f '{{(index .IPAM.Config 0).Gateway}}' docker_gwbridge"
        try await cluster[1].sh(Self.stack("s"))
        try await cluster.running(1, of: "s_app")
        let former = try await cluster[1].sh(gateway)
        try await cluster[1].sh("docker stack rm s; \(Self.stack("second"))")
        try await cluster.running(1, of: "second_app")
        #expect(try await cluster[1].sh("docker service ps -q second_app | wc -l; \(gateway)") == "1\n\(former)")
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a task reaches itself by the name of its service`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, managers: 1)[1]
        try await node.sh("docker network create -d overlay inner; docker service create -q --name solo --network inner nginx")
        try await node.sh("docker exec $(docker ps -q) curl -sS -m 4 -o /dev/null http://solo/")
    }

    @Test(arguments: Orchestrator.underTest)
    func `the tasks of overtaken updates stay if the last update fails`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, managers: 1)[1]
        try await node.sh(
            """
            docker service create -q --name app --init --update-order start-first --health-cmd 'test -e /ok' --health-interval 1s \
                --health-start-period 60s busybox sh -c 'sleep 10; touch /ok; exec sleep 1d'
            for change in '--env-add V=1' '--env-add V=2' '--args false'; do docker service update -d $change app; sleep 2; done
            """)
        let state = "docker service ls --format '{{.Replicas}}'; docker service inspect -f '{{.UpdateStatus.State}}' app"
        try await eventually("three tasks run") { try await node.sh(state) == "3/1\npaused" }
        try await Task.sleep(for: .seconds(10))
        #expect(try await node.sh(state) == "3/1\npaused")
    }

    @Test(arguments: Orchestrator.underTest)
    func `a request that was passed on to a lost leader times out`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        try await cluster[1].sh("iptables -I INPUT -i eth0 -j DROP; iptables -I OUTPUT -o eth0 -j DROP")
        let request = try await cluster[2].attempt("echo x | docker config create early -")
        #expect(request.errorText.contains("DeadlineExceeded"), "\(request.errorText)")
        try await eventually("another manager leads") {
            try await cluster[2].attempt("echo x | docker config create late -").succeeded
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a manager works on a full disk until its log is full`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, disk: "900m")
        let node = cluster[1]
        func create(_ numbers: String) -> String {
            "for n in $(seq \(numbers)); do head -c 400000 /dev/urandom | docker config create c$n - || exit; done"
        }
        _ = try await node.attempt("dd if=/dev/zero of=/var/lib/docker/ballast bs=1M; cat /dev/zero >/var/lib/docker/ballast2")
        try await node.sh("\(create("20")); docker node ls")
        guard orchestrator == .swarmd else { return }
        let refusal = try await node.attempt(create("21 400")).errorText
        #expect(refusal.contains("no space left on device"), "\(refusal)")
        try await node.sh("rm /var/lib/docker/ballast")
        try await eventually("the swarm recovers") { try await node.attempt("docker config inspect c20 >/dev/null").succeeded }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a client starts a stopped engine unless its socket is stopped too`(_ orchestrator: Orchestrator) async throws {
        let node = try await Cluster(orchestrator, managers: 1)[1]
        let state = "systemctl is-active docker || true"
        #expect(try await node.sh("systemctl stop docker; sleep 8; \(state)") == "inactive")
        try await node.sh("docker ps")
        try await eventually("the engine is active") { try await node.sh(state) == "active" }
        try await node.sh("systemctl stop docker docker.socket")
        #expect(try await !node.attempt("docker ps").succeeded)
    }

    @Test(arguments: Orchestrator.underTest)
    func `a locked manager does not restart a container in a swarm network`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let node = cluster[1]
        try await node.sh(
            """
            set -e; docker network create -d overlay --attachable open; docker swarm update --autolock
            for network in open bridge; do docker run -d --name in-$network --restart always --init --network $network busybox sleep 1d; done
            systemctl restart docker
            """)
        try await eventually("only the local container runs") {
            try await node.sh("docker ps --format '{{.Names}}'") == "in-bridge"
        }
        try await Task.sleep(for: .seconds(5))
        #expect(try await node.sh("docker ps --format '{{.Names}}'") == "in-bridge")
    }
}
