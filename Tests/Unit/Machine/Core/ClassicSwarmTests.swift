import Testing

@testable import MachineCore
@testable import MachineModel

@Suite struct ClassicSwarmTests {
    @Test func `containers get docker-machine's arguments`() {
        var options = SwarmOptions()
        options.discovery = "consul://10.0.0.5:8500"
        (options.isSwarm, options.isMaster, options.isAgent) = (true, true, true)
        options.arbitraryFlags = ["heartbeat=5s"]
        let containers = ClassicSwarmContainer.all(for: options, address: "10.0.0.11", enginePort: 2376)
        #expect(containers.map(\.name) == ["swarm-agent-master", "swarm-agent"])
        #expect(
            containers.first?.command.joined(separator: " ")
                == "manage --tlsverify --tlscacert=/etc/docker/ca.pem --tlscert=/etc/docker/server.pem "
                + "--tlskey=/etc/docker/server-key.pem -H tcp://0.0.0.0:3376 --strategy spread --advertise 10.0.0.11:3376 "
                + "--heartbeat=5s consul://10.0.0.5:8500")
        #expect(containers.last?.command.joined(separator: " ") == "join --advertise 10.0.0.11:2376 consul://10.0.0.5:8500")
        options.isMaster = false
        #expect(ClassicSwarmContainer.all(for: options, address: "10.0.0.11", enginePort: 2376).map(\.port) == [nil])
    }
}
