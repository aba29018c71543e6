import TestRequirements
import Testing

/// The keys of the managers' store.
@Suite(.needsHosts, .serialized)
struct KeysTests {
    @Test(arguments: Orchestrator.swarmdOnly)
    func `a removed manager's keys open nothing`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        let thief = cluster[3]
        try await thief.sh("cp -r /run/swarmd/peer /tmp/peer")
        let old = try await thief.sh("cat /var/lib/docker/swarm/certificates/swarm-data-key.secret")
        /// Reads from and writes to the port of a manager's store.
        func attempts(on host: Host) async throws -> [Bool] {
            let call =
                "curl -sk --http1.1 -o /dev/null --cert /tmp/peer/peer.crt --key /tmp/peer/peer.key https://\(host.address):2380"
            return [
                try await thief.attempt("\(call)/members").succeeded,
                try await thief.attempt("\(call)/raft --data-binary x").succeeded,
            ]
        }
        for host in cluster.hosts { #expect(try await attempts(on: host) == [true, true]) }

        try await cluster[1].sh("docker node demote node-3")
        for host in cluster.hosts.dropLast() {
            try await eventually("\(host.name) refuses the old certificate", within: .seconds(40)) {
                // A TLS alert refuses the certificate. During a restart, the connection itself fails.
                let call = "curl -sSk --http1.1 --cert /tmp/peer/peer.crt --key /tmp/peer/peer.key https://\(host.address):2380"
                return try await thief.sh("\(call) 2>&1 || :").contains(" alert ")
            }
            #expect(try await attempts(on: host) == [false, false])
            #expect(try await host.sh("head -c 120 /var/lib/docker/swarm/certificates/swarm-data-key.secret") != old.prefix(120))
        }
        // The worker itself has forgotten them.
        #expect(try await !thief.attempt("ls /var/lib/docker/swarm/certificates/*.secret").succeeded)
        // It may become a manager again.
        try await cluster[1].sh("docker node promote node-3")
        try await eventually("the node is a manager", within: .seconds(40)) {
            try await cluster.nodes().last?.hasSuffix(" Reachable") == true
        }
    }

    /// The node never hears that it was a worker, and the others no longer accept its keys.
    @Test(arguments: Orchestrator.swarmdOnly)
    func `a manager that was demoted and promoted while off joins the store anew`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        // A line of the signature.
        let former = try await cluster[1].sh("tail -n 3 /run/swarmd/peer/ca.crt | head -n 1")
        try await cluster.powerOff([cluster[3]])
        try await eventually("the manager is unreachable") { try await cluster.nodes().last?.hasSuffix(" Unreachable") == true }
        try await cluster[1].sh("docker node demote node-3")
        for host in cluster.hosts.dropLast() {
            try await eventually("\(host.name) no longer trusts the former authority") {
                try await !host.sh("cat /run/swarmd/peer/ca.crt").contains(former)
            }
        }
        try await eventually("the node is promoted") { try await cluster[1].attempt("docker node promote node-3").succeeded }

        try await cluster.powerOn([cluster[3]])
        try await eventually("the node is a manager") { try await cluster.nodes().last == "node-3 Ready Active Reachable" }
        try await eventually("the node reads the store") { try await cluster.nodes(at: cluster[3]).count == 3 }
    }
}
