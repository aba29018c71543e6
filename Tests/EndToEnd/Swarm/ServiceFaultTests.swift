import Foundation
import TestRequirements
import Testing

/// Services whose containers crash or whose nodes fail.
@Suite(.needsHosts, .serialized)
struct ServiceFaultTests {
    private static let sleeper = ServicesTests.sleeper

    @Test(arguments: Orchestrator.underTest)
    func `stopped and killed containers are replaced`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let manager = cluster[1]
        try await manager.sh("docker service create -q --name web --restart-delay 1s \(Self.sleeper)")
        let first = try await cluster.containers(of: "web")
        try await manager.sh("docker kill \(first[0])")
        try await eventually("the replacement runs") {
            let now = try await cluster.containers(of: "web")
            return now.count == 1 && now != first
        }
        let history = try await manager.sh("docker service ps --no-trunc --format '{{.CurrentState}}|{{.Error}}' web | tail -n 1")
        expect(history, matches: #"Failed .*\|"task: non-zero exit \(137\)""#)
    }

    @Test(arguments: Orchestrator.underTest)
    func `failing tasks give a reason and leave no containers`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let manager = cluster[1]
        try await manager.sh("docker service create -d --name crash --restart-delay 200ms busybox false")
        try await manager.sh("docker service create -d --name missing --restart-delay 1s nobody/nothing:1")
        try await manager.sh("docker service create -d --name picky --constraint node.labels.x==y busybox")
        try await manager.sh("docker service create -d --name huge --reserve-memory 100TB busybox")
        func errors(_ service: String) async throws -> [String] {
            try await manager.sh("docker service ps --no-trunc --format '{{.Error}}' \(service)").split(separator: "\n")
                .map(String.init)
        }
        try await eventually("the container crashes repeatedly", within: .seconds(60)) {
            try await errors("crash").filter { $0.contains("task: non-zero exit (1)") }.count >= 4
        }
        try await eventually("the missing image is reported", within: .seconds(60)) {
            try await errors("missing").contains { $0.contains("No such image: nobody/nothing:1") }
        }
        try await eventually("the unmet constraint is reported") {
            try await errors("picky") == [#""no suitable node (scheduling constraints not satisfied on 1 node)""#]
        }
        try await eventually("the lack of memory is reported") {
            try await errors("huge") == [#""no suitable node (insufficient resources on 1 node)""#]
        }
        // Each slot keeps five tasks; one more may just have ended.
        try await Task.sleep(for: .seconds(5))
        #expect(try await manager.sh("docker service ps -q crash | wc -l").trimmingCharacters(in: .whitespaces) <= "6")
        let containers = try await manager.sh("docker ps -aq --filter label=com.docker.swarm.service.name=crash | wc -l")
        #expect((Int(containers.trimmingCharacters(in: .whitespaces)) ?? .max) <= 7)
        try await manager.sh("docker node update --availability active --label-add x=y node-1")
        try await eventually("the task is scheduled") {
            try await manager.sh("docker service ps --format '{{.Node}}' picky | head -n 1") == "node-1"
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a task runs once its container is healthy`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let manager = cluster[1]
        try await manager.sh(
            """
            docker service create -d --name web --restart-delay 1s --health-cmd 'test -e /ready' --health-interval 1s \
            --health-retries 2 --health-start-period 60s \(Self.sleeper)
            """)
        try await eventually("its container runs") { try await cluster.containers(of: "web").count == 1 }
        try await Task.sleep(for: .seconds(3))
        #expect(try await cluster.tasks("web") == ["web.1 node-1 Starting"])
        try await manager.sh("docker exec $(docker ps -q) touch /ready")
        try await cluster.running(1, of: "web")
        try await manager.sh("docker exec $(docker ps -q) rm /ready")
        try await eventually("the unhealthy container is replaced") {
            try await manager.sh("docker service ps --no-trunc --format '{{.Error}}' web").contains("unhealthy container")
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `tasks of a dead node move and never run twice`(_ orchestrator: Orchestrator)
        async throws
    {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 2)
        try await cluster[1].sh("docker service create -q --name web --replicas 6 \(Self.sleeper)")
        try await cluster.powerOff([cluster[3]])
        try await eventually("all six run on the others", within: .seconds(90)) {
            let tasks = try await cluster.tasks("web")
            return tasks.count == 6 && tasks.allSatisfy { $0.hasSuffix(" Running") && !$0.contains("node-3") }
        }
        try await cluster.powerOn([cluster[3]])
        try await eventually("the node is ready again") { try await cluster.nodes().contains("node-3 Ready Active") }
        try await eventually("no task runs twice") { try await cluster.containers(of: "web").count == 6 }
        #expect(try await cluster[3].sh("docker ps -q") == "")
    }

    /// In the original, containers stop with the engine.
    @Test(arguments: Orchestrator.swarmdOnly)
    func `containers outlive swarmd and their managers`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        try await cluster[1].sh("docker service create -q --name web --replicas 4 \(Self.sleeper)")
        let before = try await cluster.containers(of: "web")
        // Such as Traefik or Portainer.
        try await cluster[1].sh("docker run -d --name proxy -v /run/docker.sock:/run/docker.sock busybox sleep 100000")
        let socket = "/proc/$(docker inspect -f '{{.State.Pid}}' proxy)/root/run/docker.sock"
        try await cluster[2].killSwarmd()
        try await cluster[1].killSwarmd()
        try await cluster[2].startSwarmd()
        try await Task.sleep(for: .seconds(3))
        #expect(try await cluster[2].sh("docker ps -q | wc -l").trimmingCharacters(in: .whitespaces) == "2")
        try await cluster[1].startSwarmd()
        try await eventually("both nodes are ready") { try await cluster.nodes().filter { $0.contains(" Ready ") }.count == 2 }
        try await cluster.running(4, of: "web")
        #expect(try await cluster.containers(of: "web") == before)
        #expect(try await cluster[1].sh("curl -s --unix-socket \(socket) http://engine/_ping") == "OK")
        // Containers that stopped meanwhile are noticed.
        try await cluster[2].killSwarmd()
        try await cluster[2].sh(
            "docker -H unix:///run/swarmd/engine.sock kill $(docker -H unix:///run/swarmd/engine.sock ps -q | head -n 1)")
        try await cluster[2].startSwarmd()
        try await eventually("the replacement runs", within: .seconds(60)) {
            let now = try await cluster.containers(of: "web")
            return now.count == 4 && now != before
        }
    }

    @Test(arguments: Orchestrator.underTest)
    func `the tasks of other nodes outlive the leader`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        try await cluster[1].sh(
            "docker service create -q --name web --replicas 2 --constraint node.hostname!=node-1 \(Self.sleeper)")
        let before = try await cluster[2].sh("docker service ps -q web")
        try await cluster.powerOff([cluster[1]])
        try await eventually("the new leader has given up on the old one", within: .seconds(90)) {
            try await cluster[2].sh("docker node inspect -f '{{.Status.State}}' node-1") == "down"
        }
        try await Task.sleep(for: .seconds(2))
        #expect(try await cluster[2].sh("docker service ps -q web") == before)
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a new leader continues an update`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        try await cluster[1].sh("docker service create -q --name web --replicas 3 \(Self.sleeper)")
        try await cluster[1].sh("docker service update -d --update-delay 2s --env-add V=2 web")
        try await cluster.powerOff([cluster[1]])
        try await eventually("the new leader completes the update", within: .seconds(90)) {
            try await cluster[2].sh("docker service inspect -f '{{.UpdateStatus.State}}' web") == "completed"
        }
        let tasks = try await cluster.tasks("web", at: cluster[2])
        #expect(tasks.count == 3 && tasks.allSatisfy { $0.hasSuffix(" Running") && !$0.contains("node-1") })
    }
}
