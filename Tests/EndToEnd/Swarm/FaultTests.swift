import Foundation
import TestRequirements
import Testing

/// Failures of nodes, daemons and the network. Changes that a manager acknowledged are never lost.
@Suite(.needsHosts, .serialized)
struct FaultTests {
    @Test(arguments: Orchestrator.underTest)
    func `a task that ends with its engine has failed, also with the exit code 0`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let polite = #"--restart-delay 1s busybox sh -c 'trap "exit 0" TERM; sleep 1d & wait'"#
        try await cluster[1].sh(
            """
            set -e; docker service create -d --name web --restart-condition on-failure \(polite)
            docker service create -d --name migration --mode replicated-job \(polite)
            """)
        let filter = "docker ps -q -f label=com.docker.swarm.task"
        func containers() async throws -> Set<Substring> { Set(try await cluster[1].sh(filter).split(separator: "\n")) }
        try await eventually("both tasks run") { try await containers().count == 2 }
        let former = try await containers()
        try await cluster[1].sh("sleep 1; systemctl restart docker")
        try await eventually("both tasks run again") { try await containers().subtracting(former).count == 2 }
        try await cluster[1].sh("sleep 1; docker stop $(\(filter))")
        try await eventually("a stop by the user completes them") {
            try await cluster[1].sh("docker service ps web migration --format '{{.CurrentState}}'").ranges(of: "Complete").count
                == 2
        }
    }

    @Test func `a worker keeps its tasks during a slow upgrade or restart, but not after a stop`() async throws {
        let cluster = try await Cluster(.swarmd, managers: 1, workers: 1)
        let worker = cluster[2]
        try await cluster[1].sh("docker service create -q --name web --constraint node.role==worker whoami")
        func tasks() async throws -> String { try await cluster[1].sh("docker service ps -q -f desired-state=running web") }
        let former = try await tasks()
        try await worker.upgradeSlowly()
        try await eventually("the worker is ready") { try await cluster.nodes().last == "node-2 Ready Active" }
        #expect(try await tasks() == former)
        try await worker.sh("systemctl restart swarmd")
        try await eventually("the worker is ready") { try await cluster.nodes().last == "node-2 Ready Active" }
        #expect(try await tasks() == former)
        try await worker.sh("systemctl stop swarmd")
        try await eventually("the task is replaced") { try await tasks() != former }
    }

    @Test func `a leader keeps its tasks during a slow upgrade`() async throws {
        let cluster = try await Cluster(.swarmd, managers: 3)
        let (leader, follower) = (cluster[1], cluster[2])
        try await leader.sh("docker service create -q --name web --constraint node.hostname==node-1 whoami")
        func tasks() async throws -> String { try await follower.sh("docker service ps -q -f desired-state=running web") }
        let former = try await tasks()
        try #require(try await cluster.leader(at: follower) == "node-1")
        try await leader.upgradeSlowly()
        try await eventually("the former leader is ready") { try await cluster.nodes().first == "node-1 Ready Active Reachable" }
        #expect(try await tasks() == former)
    }

    @Test(arguments: Orchestrator.underTest)
    func `the swarm survives a power failure of all nodes`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 2, workers: 1)
        try await cluster[1].sh("docker node update --label-add a=b node-3")
        let ids = try await cluster.hosts.asyncMap { try await cluster.id(of: $0) }
        let token = try await cluster.token("worker")
        // At boot, the engine must not create a folder in place of a missing socket.
        try await cluster[1].sh("docker run -d --restart always -v /run/docker.sock:/run/docker.sock busybox sleep 100000")
        try await cluster.powerOff(cluster.hosts)
        try await cluster.powerOn(cluster.hosts)
        try await eventually("all nodes are ready", within: .seconds(60)) {
            let nodes = try await cluster.nodes()
            return nodes.count == 3 && nodes.allSatisfy { $0.contains(" Ready ") }
        }
        #expect(try await cluster.hosts.asyncMap { try await cluster.id(of: $0) } == ids)
        #expect(try await cluster.token("worker") == token)
        #expect(try await cluster[1].sh("docker node inspect -f '{{json .Spec.Labels}}' node-3") == #"{"a":"b"}"#)
    }

    @Test(arguments: Orchestrator.underTest)
    func `a worker without power is down until it returns`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        try await cluster.powerOff([cluster[2]])
        try await eventually("the node is down", within: .seconds(40)) {
            try await cluster.nodes().last == "node-2 Down Active"
        }
        try await cluster.powerOn([cluster[2]])
        try await eventually("the node is ready") { try await cluster.nodes().last == "node-2 Ready Active" }
    }

    @Test(arguments: Orchestrator.underTest)
    func `a node without its engine is down until the engine returns`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        try await cluster[1].sh("docker service create -q --name web --replicas 3 \(ServicesTests.sleeper)")
        try await cluster[1].sh("systemctl stop docker docker.socket")
        try await eventually("another manager leads") {
            let nodes = try await cluster.nodes(at: cluster[2])
            return nodes.first == "node-1 Down Active Unreachable" && nodes.contains { $0.hasSuffix(" Leader") }
        }
        try await eventually("all tasks run on the others") {
            let tasks = try await cluster.tasks("web", at: cluster[2])
            return tasks.count == 3 && tasks.allSatisfy { $0.hasSuffix(" Running") && !$0.contains("node-1") }
        }
        #expect(try await !cluster[1].attempt("docker node ls").succeeded)
        try await cluster[1].sh("systemctl start docker")
        try await eventually("the node is ready") {
            try await cluster.nodes(at: cluster[2]).first == "node-1 Ready Active Reachable"
        }
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a killed leader is replaced without losing writes`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        let writer = Writer(cluster, at: [cluster[2], cluster[3]])
        let acknowledged = try await writer.write {
            try await cluster.powerOff([cluster[1]])
            try await eventually("there is a new leader") {
                try await ["node-2", "node-3"].contains(cluster.leader(at: cluster[2]))
            }
        }
        try await writer.expectAllKept(acknowledged)
        try await cluster.powerOn([cluster[1]])
        try await eventually("the old leader follows the new one") {
            try await cluster.nodes(at: cluster[2]).first == "node-1 Ready Active Reachable"
        }
        try await writer.expectAllKept(acknowledged)
    }

    @Test(arguments: Orchestrator.swarmdOnly, ["swarmd", "etcd"])
    func `the swarm recovers from a killed process`(_ orchestrator: Orchestrator, _ process: String) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        let writer = Writer(cluster, at: cluster.hosts)
        let acknowledged = try await writer.write {
            for host in cluster.hosts {
                try await host.sh("pkill -KILL -x \(process)")
                try await eventually("\(host.name) answers") { try await host.attempt("docker node ls").succeeded }
            }
        }
        try await writer.expectAllKept(acknowledged)
        try await eventually("all managers are reachable") {
            let nodes = try await cluster.nodes()
            return nodes.filter { $0.hasSuffix(" Reachable") || $0.hasSuffix(" Leader") }.count == 3
        }
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `nothing can be changed without a quorum`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        try await cluster[1].sh("docker node update --label-add a=1 node-1")
        try await cluster.powerOff([cluster[2], cluster[3]])
        let noLeader = """
            Error response from daemon: rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that \
            too few managers are online. Make sure more than half of the managers are online.
            """
        try await eventually("the manager reports the lost quorum") {
            try await cluster[1].attempt("docker node ls").errorText.contains(noLeader)
        }
        #expect(try await !cluster[1].attempt("docker node update --label-add a=2 node-1").succeeded)
        #expect(try await cluster[1].sh("docker info -f '{{.Swarm.LocalNodeState}}'") != "inactive")
        try await cluster.powerOn([cluster[2], cluster[3]])
        try await eventually("there is a leader again") { try await cluster.leader(at: cluster[1]) != nil }
        #expect(try await cluster[1].sh("docker node inspect -f '{{.Spec.Labels.a}}' node-1") == "1")
        try await cluster[1].sh("docker node update --label-add a=3 node-1")
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a manager without quorum can be stopped and forced`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 2)
        let ids = try await cluster.hosts.asyncMap { try await cluster.id(of: $0) }
        try await cluster.powerOff(cluster.hosts)
        try await cluster.powerOn([cluster[1]])
        #expect(try await !cluster[1].attempt("timeout 5 docker node ls").succeeded)
        // Stopping must not wait for the others.
        try await cluster[1].stopSwarmd()
        try await cluster[1].startSwarmd()
        // Nor must forcing a new cluster.
        try await cluster[1].sh("timeout 30 docker swarm init --force-new-cluster")
        try await eventually("the node is the only manager") { try await cluster.nodes().contains("node-1 Ready Active Leader") }
        // From now on there are no other managers to wait for.
        try await cluster.powerOn([cluster[2]])
        try await eventually("the other node is a worker", within: .seconds(60)) {
            let nodes = try await cluster.nodes()
            let hasStore = try await !cluster[2].attempt("test ! -e /var/lib/docker/swarm/etcd").succeeded
            return !hasStore && nodes.contains("node-2 Ready Active")
        }
        #expect(try await cluster.hosts.asyncMap { try await cluster.id(of: $0) } == ids)
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a manager without quorum can leave`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 2)
        try await cluster.powerOff(cluster.hosts)
        try await cluster.powerOn([cluster[1]])
        try await cluster[1].sh("timeout 30 docker swarm leave --force")
        #expect(try await cluster[1].sh("docker info -f '{{.Swarm.LocalNodeState}}'") == "inactive")
        try await cluster[1].sh("docker swarm init")
    }

    /// Simulates an emulated or overloaded machine.
    @Test(arguments: Orchestrator.swarmdOnly)
    func `promotion tolerates a store that starts slowly`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        try await cluster[2].sh(
            """
            mv /usr/bin/etcd /usr/bin/etcd.real
            printf '#!/bin/sh\\nsleep 8\\nexec /usr/bin/etcd.real "$@"\\n' >/usr/bin/etcd
            chmod +x /usr/bin/etcd
            """)
        try await cluster[1].sh("docker node promote node-2")
        try await eventually("node-2 is a manager", within: .seconds(60)) {
            // The node stays ready all the time.
            let nodes = try await cluster.nodes()
            #expect(nodes.allSatisfy { $0.contains(" Ready ") }, "\(nodes)")
            return nodes.contains("node-2 Ready Active Reachable")
        }
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `after a partition only the larger half has a leader`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        let writer = Writer(cluster, at: cluster.hosts)
        let acknowledged = try await writer.write {
            try await Environment.run(["partition", "node-1", "rest"])
            try await eventually("the others have a leader") {
                try await ["node-2", "node-3"].contains(cluster.leader(at: cluster[2]))
            }
            #expect(try await !cluster[1].attempt("docker node update --label-add lost=1 node-1").succeeded)
            try await Environment.run(["heal"])
            try await eventually("all see the same leader") {
                var leaders: Set<String?> = []
                for host in cluster.hosts { leaders.insert(try await cluster.leader(at: host)) }
                return leaders.count == 1 && leaders.first != .some(nil)
            }
        }
        try await writer.expectAllKept(acknowledged)
        #expect(try await cluster[2].sh("docker node inspect -f '{{.Spec.Labels.lost}}' node-1") == "<no value>")
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a full disk loses no acknowledged data`(_ orchestrator: Orchestrator) async throws {
        // The store's log files have 64 MB each.
        let cluster = try await Cluster(orchestrator, managers: 1, disk: "600m")
        let node = cluster[1]
        let writer = Writer(cluster, at: [node])
        let acknowledged = try await writer.write {
            _ = try await node.attempt("dd if=/dev/zero of=/var/lib/docker/swarm/ballast bs=1M 2>/dev/null")
            // The store preallocates log space. It keeps everything it still acknowledges, and may stop afterwards.
            try await Task.sleep(for: .seconds(2))
            try await node.sh("rm /var/lib/docker/swarm/ballast")
        }
        try await writer.expectAllKept(acknowledged)
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a removed node cannot return`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        try await cluster.powerOff([cluster[2]])
        try await cluster[1].sh("docker node rm --force node-2")
        try await cluster.powerOn([cluster[2]])
        try await Task.sleep(for: .seconds(2))
        #expect(try await cluster.nodes() == ["node-1 Ready Active Leader"])
        #expect(try await cluster[2].sh("docker info -f '{{.Swarm.LocalNodeState}}'") != "active")
    }

    @Test(arguments: Orchestrator.underTest)
    func `one remaining manager can force a new cluster`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 2, workers: 1)
        try await cluster[1].sh("docker node update --label-add a=b node-3")
        let id = try await cluster.id(of: cluster[1])
        try await cluster.powerOff([cluster[2]])
        let said = try await cluster[1].sh("docker swarm init --force-new-cluster --task-history-limit 2 --autolock")
        #expect(said.contains("Swarm initialized: current node (\(id)) is now a manager."))
        #expect(try await said.contains(cluster[1].sh("docker swarm unlock-key -q")))
        #expect(try await cluster[1].sh("docker info 2>/dev/null").contains("\n   Task History Retention Limit: 2\n"))
        try await eventually("the node is the only manager") {
            try await cluster.nodes().filter { $0.hasSuffix(" Leader") || $0.hasSuffix("able") } == ["node-1 Ready Active Leader"]
        }
        #expect(try await cluster[1].sh("docker node inspect -f '{{json .Spec.Labels}}' node-3") == #"{"a":"b"}"#)
        try await eventually("the worker has found the manager") { try await cluster.nodes().contains("node-3 Ready Active") }
    }
}

/// Writes labels to node-1 and records the acknowledged ones.
private struct Writer: Sendable {
    private actor Flag {
        var isSet = false

        func set() { isSet = true }
    }

    let cluster: Cluster
    let hosts: [Host]

    init(_ cluster: Cluster, at hosts: [Host]) {
        self.cluster = cluster
        self.hosts = hosts
    }

    /// Writes through one host after the other during a fault, and skips failures. A write has to succeed before it, and one after it.
    ///
    /// - Returns: the labels of the acknowledged writes.
    func write(during fault: () async throws -> Void) async throws -> [String] {
        try await eventually("a write succeeds before the fault") { try await write("before", at: hosts[0]) }
        let isOver = Flag()
        async let meanwhile = write(until: isOver)
        try await fault()
        await isOver.set()
        let acknowledged = try await meanwhile
        try await eventually("a write succeeds after the fault") { try await write("after", at: hosts[0]) }
        return ["before"] + acknowledged + ["after"]
    }

    private func write(until isOver: Flag) async throws -> [String] {
        var acknowledged: [String] = []
        for number in 0... {
            guard await !isOver.isSet else { break }
            if try await write("w\(number)", at: hosts[number % hosts.count]) { acknowledged.append("w\(number)") }
            try await Task.sleep(for: .milliseconds(50))
        }
        return acknowledged
    }

    private func write(_ label: String, at host: Host) async throws -> Bool {
        try await host.attempt("timeout 10 docker node update --label-add \(label)= node-1 2>/dev/null").succeeded
    }

    func expectAllKept(_ writes: [String], at location: SourceLocation = #_sourceLocation) async throws {
        let text = try await hosts[hosts.count - 1].sh("docker node inspect -f '{{json .Spec.Labels}}' node-1")
        let labels = try JSONDecoder().decode([String: String].self, from: Data(text.utf8))
        let lost = writes.filter { labels[$0] == nil }
        #expect(lost.isEmpty, "\(lost.count) of \(writes.count) are lost", sourceLocation: location)
    }
}

extension Array where Element: Sendable {
    fileprivate func asyncMap<Value>(_ transform: (Element) async throws -> Value) async rethrows -> [Value] {
        var values: [Value] = []
        for element in self { values.append(try await transform(element)) }
        return values
    }
}

extension Host {
    /// Replaces and restarts swarmd. As on a busy host, this and later starts take longer than a leader waits for a lost node.
    fileprivate func upgradeSlowly() async throws {
        try await sh(
            """
            set -e; mkdir -p /run/systemd/system/swarmd.service.d
            printf '[Service]\\nExecStartPre=/bin/sleep 6\\n' >/run/systemd/system/swarmd.service.d/slow.conf
            systemctl daemon-reload
            cd /usr/lib/swarmd; cp swarmd new; install -m 755 new swarmd; rm new
            systemctl restart swarmd
            """)
    }
}
