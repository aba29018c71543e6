import DockerAPI
import DockerAPIServer
import Testing

@testable import ClassicManager

@Suite struct ContainerDraftTests {
    private func draft(_ body: String) throws -> ContainerDraft { try ContainerDraft(JSONParser.parse(body.utf8)) }

    @Test func `scheduling expressions move from the environment to labels`() throws {
        let draft = try draft(
            """
            {"Env": ["A=b:c", "constraint:storage==ssd", "affinity:container==web"],
             "Labels": {"com.docker.swarm.constraints": "[\\"node==n1\\"]"}}
            """)
        #expect(draft.body["Env"]?.elements.map(\.string) == ["A=b:c"])
        #expect(draft.request.constraints == ["node==n1", "storage==ssd"])
        #expect(draft.request.affinities == ["container==web"])
        #expect(draft.isPinned)
    }

    @Test(arguments: [
        (#"["reschedule:always"]"#, "invalid reschedule policy: always"),
        (#"["reschedule:off", "reschedule:on-node-failure"]"#, "too many reschedule policies"),
    ])
    func `wrong reschedule policies are rejected`(environment: String, message: String) {
        #expect(throws: APIError(500, message)) { try draft("{\"Env\": \(environment)}") }
    }

    /// The engine knows only shares of 1024. The manager reads them back as cores.
    @Test func `reserved cores survive the conversion to shares`() throws {
        for cpus in Int64(1)...64 {
            for cores in 1...cpus {
                let body = try draft("{\"HostConfig\": {\"CpuShares\": \(cores)}}").engineBody(cpus: cpus)
                let shares = try JSONParser.parse(body.readableBytesView)["HostConfig"]?["CpuShares"]?.integer ?? 0
                #expect(shares * cpus / 1024 == cores, "\(cores) of \(cpus)")
            }
        }
    }

    @Test func `networks lose the names of engines`() throws {
        var draft = try draft(#"{"NetworkingConfig": {"EndpointsConfig": {"n1/front": {}, "other/back": {}}}}"#)
        draft.removeEngineNames(["n1"])
        #expect(draft.body["NetworkingConfig"]?["EndpointsConfig"]?.members.map(\.name) == ["front", "other/back"])
    }
}
