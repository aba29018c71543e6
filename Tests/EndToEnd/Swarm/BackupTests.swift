import Foundation
import TestRequirements
import Testing

/// Disaster recovery with `swarmd backup` and `swarmd restore`.
@Suite(.needsHosts, .serialized)
struct BackupTests {
    @Test(arguments: Orchestrator.swarmdOnly)
    func `a lost swarm is restored from its backup`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        let (first, last) = (cluster[1], cluster[3])
        try await first.sh("docker node update --label-add a=b node-2")
        let before = try await Identity(of: first)
        let said = try await first.sh("swarmd backup /root/backup")
        #expect(said.hasPrefix("Swarm saved to /root/backup: ") && said.contains("as node \(before.node)."))
        #expect(try await first.sh("stat -c '%a %U' /root/backup") == "600 root")
        // Written after the backup, so the restore loses it.
        try await first.sh("docker node update --label-add later=1 node-2")
        let backup = try await first.sh("base64 -w 0 /root/backup")

        try await cluster.powerOff(cluster.hosts)
        try await cluster.renew([first])
        try await first.stopSwarmd()
        try await first.sh("base64 -d > /root/backup", input: backup)
        let restored = try await first.sh("swarmd restore /root/backup")
        #expect(restored.hasPrefix("Swarm restored from /root/backup: "))
        #expect(restored.contains("as node \(before.node) at 10.77.0.11:2377. Start swarmd now."))
        try await first.startSwarmd()
        try await eventually("the restored node leads and the others are workers that are down") {
            try await cluster.nodes() == ["node-1 Ready Active Leader", "node-2 Down Active", "node-3 Down Active"]
        }
        #expect(try await Identity(of: first) == before)
        #expect(try await first.sh("docker node inspect -f '{{json .Spec.Labels}}' node-2") == #"{"a":"b"}"#)
        #expect(
            try await first.sh("docker node inspect -f '{{.Spec.Role}} {{.ManagerStatus}}' node-2 | head -n 1") == "worker <nil>")

        // A former manager that returns alone becomes a worker, and can be promoted again.
        try await cluster.powerOn([last])
        try await eventually("a former manager is a worker", within: .seconds(60)) {
            try await cluster.nodes().contains("node-3 Ready Active")
        }
        try await eventually("the former manager has removed its store") {
            try await last.attempt("test ! -e /var/lib/docker/swarm/etcd").succeeded
        }
        try await first.sh("docker node promote node-3")
        try await eventually("the node is a manager again", within: .seconds(60)) {
            try await cluster.nodes().contains("node-3 Ready Active Reachable")
        }
        // The restored state survives a restart.
        try await first.sh("docker node update --label-add c=d node-2")
        try await cluster.powerOff([first, last])
        try await cluster.powerOn([first, last])
        try await eventually("both nodes are ready", within: .seconds(60)) {
            try await cluster.nodes().filter { $0.contains(" Ready ") }.count == 2
        }
        #expect(try await Identity(of: first) == before)
        #expect(try await first.sh("docker node inspect -f '{{json .Spec.Labels}}' node-2") == #"{"a":"b","c":"d"}"#)
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a worker finds the restored manager`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 2, workers: 1)
        let (first, worker) = (cluster[1], cluster[3])
        let id = try await cluster.id(of: worker)
        // Any manager can write the backup.
        try await first.sh("swarmd backup /root/backup")
        let backup = try await first.sh("base64 -w 0 /root/backup")
        try await cluster.powerOff(cluster.hosts)
        try await cluster.renew([first])
        try await first.stopSwarmd()
        try await first.sh("base64 -d > /root/backup", input: backup)
        try await first.sh("swarmd restore /root/backup")
        try await first.startSwarmd()
        try await cluster.powerOn([worker])
        try await eventually("the worker is back", within: .seconds(60)) {
            try await cluster.nodes() == ["node-1 Ready Active Leader", "node-2 Down Active", "node-3 Ready Active"]
        }
        #expect(try await cluster.id(of: worker) == id)
        // New nodes can join as well.
        try await cluster.renew([cluster[2]])
        try await cluster.join(cluster[2], as: "manager")
        try await eventually("the new manager is reachable") {
            try await cluster.nodes().contains("node-2 Ready Active Reachable")
        }
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a swarm can be restored at another address`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 2)
        let (first, second) = (cluster[1], cluster[2])
        let before = try await Identity(of: first)
        try await first.sh("swarmd backup /root/backup")
        let backup = try await first.sh("base64 -w 0 /root/backup")
        try await cluster.powerOff(cluster.hosts)
        try await cluster.renew([second])
        try await second.stopSwarmd()
        try await second.sh("base64 -d > /root/backup", input: backup)
        try await second.sh("swarmd restore --advertise-addr eth0 /root/backup")
        try await second.startSwarmd()
        try await eventually("the node is the leader") {
            try await cluster.nodes(at: second).contains("node-2 Ready Active Leader")
        }
        #expect(try await Identity(of: second) == before)
        #expect(
            try await second.sh("docker node inspect -f '{{.Status.Addr}} {{.ManagerStatus.Addr}}' self")
                == "10.77.0.12 10.77.0.12:2377")
        // Others reach its store at the new address, so its certificate must contain it.
        try await cluster.renew([first])
        let token = try await second.sh("docker swarm join-token -q manager")
        try await first.sh("docker swarm join --token \(token) \(second.address):2377")
        try await eventually("the second manager is reachable") {
            try await cluster.nodes(at: first).contains("node-1 Ready Active Reachable")
        }
        // Either node can take over from the other.
        try await second.sh("docker node update --label-add a=b \(before.node)")
        #expect(try await first.sh("docker node inspect -f '{{.Spec.Labels.a}}' \(before.node)") == "b")
        try await first.sh("docker node demote \(before.node)")
        try await eventually("the restored node is a worker") {
            try await cluster.nodes(at: first).contains("node-2 Ready Active")
        }
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a locked swarm is still locked after a restore`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, hosts: 1)
        let node = cluster[1]
        try await node.sh("docker swarm init --autolock")
        let key = try await node.sh("docker swarm unlock-key -q")
        let before = try await Identity(of: node)
        let said = try await node.sh("swarmd backup /root/backup")
        #expect(said.contains("Restoring it takes the unlock key that is valid now (docker swarm unlock-key)."))
        // Only the unlock key decrypts the backup.
        #expect(try await node.sh("grep -c 'SWARM SEALED SECRET' /root/backup") == "1")
        #expect(try await !node.attempt("grep -qE 'SWARM SECRET|PRIVATE KEY' /root/backup").succeeded)
        let backup = try await node.sh("base64 -w 0 /root/backup")
        try await cluster.renew([node])
        try await node.stopSwarmd()
        try await node.sh("base64 -d > /root/backup", input: backup)
        let restored = try await node.sh("swarmd restore /root/backup")
        #expect(restored.contains("The swarm is locked: once swarmd serves, unlock it with docker swarm unlock."))
        try await node.startSwarmd()
        #expect(try await node.sh("docker info 2>/dev/null | grep Swarm:") == " Swarm: locked")
        try await node.refuses(
            "docker node ls",
            "Swarm is encrypted and needs to be unlocked before it can be used. Please use \"docker swarm unlock\" to unlock it.")
        let other = key.dropLast(4) + (key.hasSuffix("AAAE") ? "BBBE" : "AAAE")
        try await node.refuses("echo \(other) | docker swarm unlock", "swarm could not be unlocked: invalid key provided")
        // The node stays locked after a restart.
        try await cluster.powerOff([node])
        try await cluster.powerOn([node])
        #expect(try await node.sh("docker info 2>/dev/null | grep Swarm:") == " Swarm: locked")
        try await node.sh("echo \(key) | docker swarm unlock")
        try await eventually("the node is a manager again") { try await cluster.nodes() == ["node-1 Ready Active Leader"] }
        #expect(try await Identity(of: node) == before)
        #expect(try await node.sh("docker swarm unlock-key -q") == key)
        // Also after another restart.
        try await cluster.powerOff([node])
        try await cluster.powerOn([node])
        #expect(try await node.sh("docker info 2>/dev/null | grep Swarm:") == " Swarm: locked")
        try await node.sh("echo \(key) | docker swarm unlock")
        try await eventually("the node is a manager again") { try await cluster.nodes() == ["node-1 Ready Active Leader"] }
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a failed restore changes nothing`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1, workers: 1)
        let (node, worker) = (cluster[1], cluster[2])
        try await node.sh("swarmd backup /root/backup")
        try await worker.fails(
            "swarmd backup /root/backup",
            "Error: this node is not a manager of its swarm: make the backup on one that is")
        let backup = try await node.sh("base64 -w 0 /root/backup")
        try await node.fails(
            "swarmd restore /root/backup",
            "Error: swarmd is serving with /var/lib/.swarmd-state: stop it first (systemctl stop swarmd)")
        try await node.stopSwarmd()
        try await node.fails(
            "swarmd restore /root/backup",
            "Error: this node is part of a swarm already: leave it first (docker swarm leave --force), or give it up with --force"
        )
        let notServing = try await node.attempt("swarmd backup /root/backup")
        #expect(notServing.errorText.hasPrefix("Error: the swarm's store does not answer: is swarmd serving"))
        #expect(try await node.sh("base64 -w 0 /root/backup") == backup)
        try await node.startSwarmd()
        try await eventually("the node is ready again") { try await cluster.nodes().first == "node-1 Ready Active Leader" }

        try await cluster.renew([worker])
        try await worker.stopSwarmd()
        let files = try await worker.sh("ls -R /var/lib/docker/swarm")
        try await worker.sh("base64 -d > /root/backup", input: backup)
        try await worker.sh(
            "head -c 3000 /root/backup > /root/part; sed '2s/\\(.\\{99\\}\\)./\\1-/' /root/backup > /root/damaged")
        try await worker.fails(
            "swarmd restore /root/part", "Error: the backup /root/part is cut off: its end is missing. Take another copy of it")
        try await worker.fails(
            "swarmd restore /root/damaged",
            "Error: the backup /root/damaged is damaged: it is not what was written. Take another copy of it")
        try await worker.fails("swarmd restore /etc/hosts", "Error: /etc/hosts is no backup of a swarm")
        #expect(try await worker.sh("ls -R /var/lib/docker/swarm") == files)
        try await worker.startSwarmd()
        #expect(try await worker.sh("docker info -f '{{.Swarm.LocalNodeState}}'") == "inactive")
        try await worker.refuses(
            "docker node ls",
            "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to connect this node to swarm and try again."
        )
        try await worker.fails("swarmd backup /root/backup", "Error: this node is not part of a swarm")
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `an interrupted restore can be repeated`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 1)
        let node = cluster[1]
        try await node.sh("docker node update --label-add a=b node-1")
        let before = try await Identity(of: node)
        try await node.sh("swarmd backup /root/backup")
        try await node.stopSwarmd()
        // The backup replaces the node's state, even if both belong to the same swarm.
        try await node.sh("swarmd restore --force /root/backup")
        for delay in ["0", "0.05", "0.1", "0.15", "0.2", "0.3", "0.5", "1"] {
            try await node.sh(
                """
                swarmd --state-dir /var/lib/swarmd --run-dir /run/swarmd --engine-socket /run/swarmd/engine.sock \
                --docker-socket /run/docker.sock >/dev/null 2>&1 & sleep \(delay); kill -KILL $!; wait $! 2>/dev/null; true
                """)
        }
        try await node.startSwarmd()
        try await eventually("the node is the leader") { try await cluster.nodes() == ["node-1 Ready Active Leader"] }
        #expect(try await Identity(of: node) == before)
        #expect(try await node.sh("docker node inspect -f '{{json .Spec.Labels}}' node-1") == #"{"a":"b"}"#)
        #expect(try await node.sh("ls /var/lib/docker/swarm | grep -c restored- || true") == "0")
    }
}

/// Properties that a restore must preserve.
private struct Identity: Equatable {
    var node: String
    var cluster: String
    var worker: String
    var manager: String

    init(of host: Host) async throws {
        node = try await host.sh("docker info -f '{{.Swarm.NodeID}}'")
        cluster = try await host.sh("docker info -f '{{.Swarm.Cluster.ID}}'")
        worker = try await host.sh("docker swarm join-token -q worker")
        manager = try await host.sh("docker swarm join-token -q manager")
    }
}
