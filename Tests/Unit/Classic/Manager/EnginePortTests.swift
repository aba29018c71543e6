import ClassicDiscovery
import DockerAPI
import DockerAPIServer
import IPAddresses
import Testing

@testable import ClassicManager

@Suite struct EnginePortTests {
    @Test func `published ports have the host's address once`() throws {
        var engine = Engine(address: try #require(HostPort("node-1:2375")), now: Timestamp(nanoseconds: 0))
        engine.ip = "10.0.0.11"
        let ports =
            #"[{"IP":"0.0.0.0","PublicPort":80},{"IP":"::","PublicPort":80},{"IP":"127.0.0.1","PublicPort":81},{"PrivatePort":82}]"#
        #expect(
            JSONValue.array(engine.addressed(try JSONParser.parse(ports.utf8).elements, field: "IP")).text
                == #"[{"IP":"10.0.0.11","PublicPort":80},{"IP":"127.0.0.1","PublicPort":81},{"PrivatePort":82}]"#)
    }
}
