import Foundation
import Testing

@testable import SwarmGateway

/// `docker ps --filter is-task=…`.
@Suite(.timeLimit(.minutes(5)))
struct TaskContainersTests {
    private static let containers = #"""
        [{"Id":"plain1","Labels":{}},{"Id":"plain2","Labels":null},
        {"Id":"task1","Names":["/a.1.t1"],"Labels":{"com.docker.swarm.task.name":"a.1.t1"},"Big":12345678901234567890.5},
        {"Id":"copy","Names":["/copy"],"Labels":{"com.docker.swarm.task.name":"a.1.t1"}},
        {"Id":"task2","Names":["/other/link","/a.2.t2"],"Labels":{"com.docker.swarm.task.name":"a.2.t2"}}]
        """#

    private static func ask(_ query: String) async throws -> (status: Int, text: String, ids: [String]) {
        try await GatewayFixture.with(engine: { socket in
            while let request = try socket.receiveMessage() {
                let target = request.target.removingPercentEncoding ?? ""
                // The engine must not see the filter, nor a limit that would count other containers.
                let isExpected =
                    !target.contains("is-task") && !target.contains("limit") && target.contains(#""label":{"x":true}"#)
                try socket.send(FakeEngine.answer(isExpected ? containers : #"{"target":"\#(request.target)"}"#))
            }
        }) { gateway in
            let target = query.replacingOccurrences(of: "{", with: "%7B").replacingOccurrences(of: "}", with: "%7D")
            let answer = try await blocking {
                let answer = try #require(try gateway.connect().ask("GET", "/v1.45/containers/json?" + target))
                return (answer.status, answer.content)
            }
            struct Container: Decodable { var Id: String }
            let ids = (try? JSONDecoder().decode([Container].self, from: Data(answer.1.utf8)))?.map(\.Id) ?? []
            return (answer.0, answer.1, ids)
        }
    }

    @Test func `tasks are told from other containers`() async throws {
        let tasks = try await Self.ask(#"filters={"is-task":["true"],"label":["x"]}"#)
        #expect(
            tasks.status == 200 && tasks.ids == ["task1", "task2"] && tasks.text.contains("12345678901234567890.5"), "\(tasks)")
        #expect(
            try await Self.ask(#"all=1&filters={"is-task":{"0":true},"label":{"x":true}}"#).ids == ["plain1", "plain2", "copy"])
        #expect(try await Self.ask(#"limit=1&filters={"is-task":["1"],"label":["x"]}"#).ids == ["task1"])
    }

    @Test func `other filters may contain the same word`() async throws {
        let answer = try await Self.ask(#"filters={"name":["is-task"]}"#)
        #expect(
            answer.status == 200 && answer.text.removingPercentEncoding?.contains(#""name":["is-task"]"#) == true, "\(answer)")
    }

    @Test func `a start is refused if the container's address is in use`() async throws {
        try await GatewayFixture.with { gateway in
            let statuses = try await blocking {
                try ["twin", "attached", "plain"].map { try gateway.connect().ask("POST", "/containers/\($0)/start")?.status }
            }
            #expect(statuses == [400, 200, 200])
            #expect(await gateway.backend.calls == ["started ddd4"])
        }
    }

    @Test func `an invalid value is refused`() async throws {
        let answer = try await Self.ask(#"filters={"is-task":["x"]}"#)
        #expect(answer.status == 400 && answer.text == #"{"message":"invalid filter 'is-task=[x]'"}"# + "\n")
        #expect(try await Self.ask(#"filters={"is-task":["0","1"]}"#).status == 400)
    }
    @Test func `a task's mounts do not include its secrets`() async throws {
        let own = #"{"Source":"/srv","Target":"/srv"}"#
        let secret = #"{"Source":"/run/swarmd/tasks/t1/0","Target":"/run/secrets/x"}"#
        @Sendable func container(_ labels: String, _ mounts: String) -> String {
            #"{"Id":"c1","HostConfig":{"Mounts":[\#(mounts)],"Big":12345678901234567890.5},"Mounts":[\#(mounts)],"Config":{"Labels":{\#(labels)}}}"#
        }
        let label = #""com.docker.swarm.task.id":"t1""#
        for (labels, shown) in [(label, own), ("", "\(secret),\(own)")] {
            try await GatewayFixture.with(engine: { socket in
                while try socket.receiveMessage() != nil {
                    try socket.send(FakeEngine.answer(container(labels, "\(secret),\(own)")))
                }
            }) { gateway in
                let text = try await blocking {
                    try #require(try gateway.connect().ask("GET", "/v1.45/containers/c1/json")).content
                }
                #expect(text == container(labels, shown))
            }
        }
    }
}
