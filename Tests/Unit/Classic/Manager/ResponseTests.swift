import DockerAPI
import IPAddresses
import Testing

@testable import ClassicManager

/// Parts of responses that the manager words like Docker.
@Suite struct ResponseTests {
    @Test(arguments: [
        (0, "0 B"), (1000, "1000 B"), (20 << 20, "20 MiB"), (1536 << 20, "1.5 GiB"), (9_018_000_000, "8.399 GiB"),
        (1_048_575, "1024 KiB"),
    ])
    func `sizes have four digits`(bytes: Int64, text: String) { #expect(Information.size(bytes) == text) }

    @Test(arguments: [
        (0, "Less than a second"), (1, "1 second"), (59, "59 seconds"), (60, "About a minute"), (3599, "59 minutes"),
        (3600, "About an hour"), (7200, "2 hours"), (86400 * 3, "3 days"), (86400 * 21, "3 weeks"), (86400 * 90, "3 months"),
    ])
    func `durations are rounded`(seconds: Int, text: String) {
        #expect(ContainerInspection.StateFields.text(.seconds(seconds)) == text)
    }

    @Test(arguments: [
        ([], "1.44"), ([""], "1.44"), (["1.45"], "1.45"), (["1.51", "1.41", "1.45"], "1.41"), (["1.9", "1.45"], "1.9"),
    ])
    func `clients use an API version that all engines support`(versions: [String], announced: String) throws {
        let engines = try versions.enumerated().map { index, version in
            var engine = Engine(address: try #require(HostPort("10.0.0.\(index):2375")), now: Timestamp(nanoseconds: 0))
            engine.status = version == "1.41" ? .unhealthy : .healthy
            engine.apiVersion = version
            return engine
        }
        #expect(ClusterSnapshot(engines).apiVersion == announced)
    }

    @Test(arguments: [
        ("GET", "containers/node-1/web/json", Route.inspectContainer("node-1/web")), ("GET", "containers/json", .listContainers),
        ("DELETE", "images/registry:5000/a/b", .removeImage("registry:5000/a/b")), ("POST", "volumes/create", .createVolume),
        ("GET", "containers/web/attach/ws", .container("web", action: "attach/ws")),
        ("POST", "networks/node-1/net/connect", .changeNetwork("node-1/net", action: "connect")),
    ])
    func `names in paths may contain slashes`(method: String, path: String, route: Route) {
        #expect(Route(method: method, path: path.split(separator: "/").map(String.init)) == route)
    }

    @Test(arguments: ["GET services", "GET swarm", "POST containers/prune", "GET containers"])
    func `calls that the original did not have are unknown`(call: String) {
        let words = call.split(separator: " ")
        #expect(Route(method: String(words[0]), path: words[1].split(separator: "/").map(String.init)) == nil)
    }
}
