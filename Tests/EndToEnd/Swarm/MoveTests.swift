import Foundation
import TestRequirements
import Testing

/// Managers that return with an expired certificate, or without the others.
@Suite(.needsHosts, .serialized)
struct MoveTests {
    @Test(arguments: Orchestrator.swarmdOnly)
    func `managers recover from expired store certificates`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 2)
        for host in cluster.hosts {
            try await host.stopSwarmd()
            try await host.expireStoreCertificate()
        }
        for host in cluster.hosts { try await host.startSwarmd() }
        try await allManagersServe(cluster)
        let days = try await cluster[1].sh("openssl x509 -in /run/swarmd/peer/peer.crt -noout -checkend 7000000")
        #expect(days == "Certificate will not expire")
        // etcd uses the certificate on disk.
        let shown = try await cluster[1].sh(
            "openssl s_client -connect 10.77.0.11:2380 -cert /run/swarmd/peer/peer.crt -key /run/swarmd/peer/peer.key </dev/null "
                + "2>/dev/null | openssl x509 -noout -serial")
        #expect(try await cluster[1].sh("openssl x509 -in /run/swarmd/peer/peer.crt -noout -serial") == shown)
    }

    /// The rest of the swarm is unavailable, and no command may hang because of it.
    @Test(arguments: Orchestrator.swarmdOnly)
    func `a manager without the others can go on alone or leave`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 2)
        try await cluster.powerOff(cluster.hosts)
        try await cluster.powerOn([cluster[1]])
        #expect(try await !cluster[1].attempt("timeout 5 docker node ls").succeeded)
        let said = try await cluster[1].sh("timeout 30 docker swarm init --force-new-cluster")
        #expect(said.contains("is now a manager."))
        try await eventually("the node is the only manager") {
            try await cluster.nodes().contains("node-1 Ready Active Leader")
        }
        // The other node learns that it is no longer a manager.
        try await cluster.powerOn([cluster[2]])
        try await eventually("the node is a worker", within: .seconds(40)) {
            try await cluster.nodes().last == "node-2 Ready Active"
        }

        try await cluster[1].sh("docker node promote node-2")
        try await eventually("the node is a manager") { try await cluster.nodes().last?.hasSuffix(" Reachable") == true }
        try await cluster.powerOff(cluster.hosts)
        try await cluster.powerOn([cluster[2]])
        try await cluster[2].sh("timeout 30 docker swarm leave --force")
        #expect(try await cluster[2].sh("docker info -f '{{.Swarm.LocalNodeState}}'") == "inactive")
    }

    /// The leader lists only itself as a manager, and its store refuses the certificate that the node returns with.
    @Test(arguments: Orchestrator.swarmdOnly)
    func `a manager that was promoted again while off joins a single manager`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 2)
        // A line of the signature.
        let former = try await cluster[1].sh("tail -n 3 /run/swarmd/peer/ca.crt | head -n 1")
        try await cluster.powerOff([cluster[2]])
        try await cluster[1].sh("timeout 30 docker swarm init --force-new-cluster")
        try await eventually("the former authority is no longer trusted") {
            try await !cluster[1].sh("cat /run/swarmd/peer/ca.crt").contains(former)
        }
        try await eventually("the node is promoted") { try await cluster[1].attempt("docker node promote node-2").succeeded }

        try await cluster.powerOn([cluster[2]])
        try await allManagersServe(cluster)
    }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `a manager demoted while off returns as a worker`(_ orchestrator: Orchestrator) async throws {
        let cluster = try await Cluster(orchestrator, managers: 3)
        try await cluster.powerOff([cluster[3]])
        try await eventually("the node is down") {
            try await cluster.nodes().last?.contains(" Down ") == true
        }
        try await cluster[1].sh("docker node demote node-3")
        try await cluster.powerOn([cluster[3]])
        try await eventually("the node is a worker", within: .seconds(40)) {
            try await cluster.nodes().last == "node-3 Ready Active"
        }
        // The node itself agrees.
        try await eventually("the node reports its role") {
            try await cluster[3].sh("docker info -f '{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}}'") == "active false"
        }
        #expect(try await cluster[3].attempt("pgrep -x etcd").text == "")
    }

    private func allManagersServe(_ cluster: Cluster) async throws {
        for host in cluster.hosts {
            try await eventually("\(host.name) sees all managers", within: .seconds(40)) {
                let nodes = try await cluster.nodes(at: host)
                return nodes.count == cluster.hosts.count
                    && nodes.allSatisfy { $0.contains(" Ready ") && ($0.hasSuffix(" Leader") || $0.hasSuffix(" Reachable")) }
            }
        }
    }
}

extension Host {
    /// Replaces the host's address in the environment's network.
    func move(to number: Int) async throws {
        try await sh(
            "ip -4 addr flush dev eth0 && ip addr add 10.77.0.\(number)/24 dev eth0 && ip route replace default via 10.77.0.1")
    }

    /// Replaces the certificate of this host's store with an expired one.
    fileprivate func expireStoreCertificate() async throws {
        let file = "/var/lib/docker/swarm/certificates/swarm-store-peer.secret"
        let (begin, end) = ("-----BEGIN SWARM SECRET-----\n", "-----END SWARM SECRET-----\n")
        let text = try await sh("cat \(file)")
        let body = text.split(separator: "\n").filter { !$0.hasPrefix("-----") }.joined()
        let data = try #require(Data(base64Encoded: body))
        var kept = try JSONDecoder().decode([String: String].self, from: data)
        let authorityKey = try #require(kept["authorityKey"], "the manager does not keep the key of the authority")
        try await sh("mkdir -p /tmp/expire; cat >/tmp/expire/ca.crt", input: kept["authority"])
        try await sh("cat >/tmp/expire/ca.key", input: authorityKey)
        try await sh("cat >/tmp/expire/own.key", input: kept["key"])
        kept["certificate"] =
            try await sh(
                """
                cd /tmp/expire
                openssl req -new -key own.key -subj /CN=m -out own.csr
                printf 'subjectAltName=IP:\(address)\\nextendedKeyUsage=serverAuth,clientAuth\\n' >own.ext
                openssl x509 -req -in own.csr -CA ca.crt -CAkey ca.key -CAcreateserial -extfile own.ext \
                    -not_before 20260101000000Z -not_after 20260201000000Z 2>/dev/null
                """) + "\n"
        let new = try JSONEncoder().encode(kept).base64EncodedString(options: .lineLength64Characters)
        try await sh("cat >\(file)", input: begin + new.replacing("\r\n", with: "\n") + "\n" + end)
    }
}
