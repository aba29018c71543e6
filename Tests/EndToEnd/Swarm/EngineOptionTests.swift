import TestRequirements
import Testing

/// Settings that people give their engines before they start a swarm.
@Suite(.needsHosts, .serialized)
struct EngineOptionTests {
    @Test(arguments: Orchestrator.underTest)
    func `the engine's DNS servers and the gateway bridge's address apply in overlay networks`(_ orchestrator: Orchestrator)
        async throws
    {
        let host = try await Cluster(orchestrator, managers: 1)[1]
        let bridge = "com.docker.network.bridge"
        try await host.configureEngine(#".dns = ["10.77.0.1", "10.9.0.53"]"#)
        try await host.sh(
            """
            set -e; docker swarm leave --force; docker network rm --force docker_gwbridge
            docker network create -o \(bridge).name=docker_gwbridge -o \(bridge).host_binding_ipv4=127.0.0.1 docker_gwbridge
            # Only the engine's server knows the names of machines.
            echo nameserver 10.77.0.250 >/etc/resolv.conf
            systemctl restart docker; docker swarm init --advertise-addr \(host.address)
            # The second server would be a container of this network.
            docker network create -d overlay --attachable --subnet 10.9.0.0/24 shared
            docker run -d --name web --network shared -p 8081:80 whoami
            # Without a restart, this has no effect.
            sed -i s/10.77.0.1/10.77.0.251/ /etc/docker/daemon.json
            """)
        #expect(try await host.sh("docker port web") == "80/tcp -> 127.0.0.1:8081")
        #expect(try await host.attempt("docker run --rm --network shared busybox nslookup -type=a \(host.name).").succeeded)
    }
}
