import Checkout
import DockerAPI
import DockerAPIServer
import Foundation
import NIOCore
import SeededRandom
import Testing

@testable import SwarmGateway

/// Request bodies, read like Go's `encoding/json` does.
@Suite struct JSONBodyTests {
    private static func decode<Value: Decodable>(_ text: String, as type: Value.Type = Value.self) throws(APIError) -> Value {
        try JSONBody.decode(type, from: text.utf8)
    }

    @Test func `field names match in any case`() throws {
        let spec: ServiceSpec = try Self.decode(
            #"""
            {"name":"web","LABELS":{"a":"1","A":"2"},"mode":{"replicated":{"REPLICAS":3}},"rollbackConfig":{"order":"start-first"},
            "taskTemplate":{"containerSpec":{"HealthCheck":{"test":["CMD","true"],"INTERVAL":5}}}}
            """#)
        #expect(spec.name == "web" && spec.mode?.replicated?.replicas == 3 && spec.rollbackConfig?.order == "start-first")
        #expect(spec.taskTemplate.container?.healthcheck == Healthcheck(test: ["CMD", "true"], interval: 5))
        // The keys of dictionaries are the user's.
        #expect(spec.labels == ["a": "1", "A": "2"])
        let network: NetworkCreateRequest = try Self.decode(#"{"driver":"overlay","ipam":{"config":[{"subnet":"10.9.0.0/24"}]}}"#)
        #expect(network.driver == "overlay" && network.ipam?.config == [IPAMPool(subnet: "10.9.0.0/24")])
    }

    /// Responses say `Healthcheck` and the API's specification `HealthCheck`, so a client that edits a spec may send both.
    @Test func `repeated objects are merged, until null clears them`() throws {
        let spec: ContainerSpec = try Self.decode(
            #"""
            {"Healthcheck":{"Test":["NONE"],"Interval":1},"HealthCheck":{"Interval":5},
            "Labels":{"a":"1"},"Labels":null,"Labels":{"b":"2"},"Labels":{"c":"3"}}
            """#)
        #expect(spec.healthcheck == Healthcheck(test: ["NONE"], interval: 5))
        #expect(spec.labels == ["b": "2", "c": "3"])
    }

    @Test func `an edit of a repeated field leaves nothing that overrides it`() throws {
        var value = try JSONParser.parse(#"{"HostConfig":{"Dns":["a"],"DNS":["b"]},"hostConfig":{"Init":true}}"#.utf8)
        value[field: "HostConfig"]?[field: "Dns"] = .array([.string("c")])
        #expect(value.text == #"{"HostConfig":{"Dns":["c"],"Init":true}}"#)
    }

    @Test func `the last of repeated fields counts`() throws {
        let spec: SwarmDataSpec = try Self.decode(
            #"{"Name":"a","name":"b","Labels":{"x":"1","x":"2"},"Data":"eA==","Data":null}"#)
        #expect(spec == SwarmDataSpec(name: "b", labels: ["x": "2"]))
    }

    @Test(
        arguments: [
            ("", "invalid JSON: unexpected EOF"), ("{", "invalid JSON: unexpected EOF"),
            (#"{"a"#, "invalid JSON: unexpected EOF"),
            ("{invalid json", "invalid JSON: invalid character 'i' looking for beginning of object key string"),
            (#"{"a" 1}"#, "invalid JSON: invalid character '1' after object key"),
            (#"{"a":1 "b":2}"#, #"invalid JSON: invalid character '"' after object key:value pair"#),
            (#"{"a":1,}"#, "invalid JSON: invalid character '}' looking for beginning of object key string"),
            ("[1 2]", "invalid JSON: invalid character '2' after array element"),
            ("[01]", "invalid JSON: invalid character '1' after array element"),
            ("[-]", "invalid JSON: invalid character ']' in numeric literal"),
            ("trve", "invalid JSON: invalid character 'v' in literal true (expecting 'u')"),
            (#"["\x"]"#, "invalid JSON: invalid character 'x' in string escape code"),
            ("{} trailing content", "unexpected content after JSON"),
            ("[1]", "invalid JSON: wrong type for the request body"), (#"{"Name":1}"#, "invalid JSON: wrong type for Name"),
            (#"{"Labels":{"a":1}}"#, "invalid JSON: wrong type for Labels.a"),
            (#"{"TaskTemplate":{"Networks":[{},{"Target":1}]}}"#, "invalid JSON: wrong type for TaskTemplate.Networks.1.Target"),
            (#"{"TaskTemplate":{"ForceUpdate":-1}}"#, "invalid JSON: wrong type for TaskTemplate.ForceUpdate"),
            (String(repeating: "[", count: 100_000), "invalid JSON: exceeded max depth"),
        ])
    func `invalid texts fail with Go's messages`(text: String, message: String) {
        #expect(throws: APIError(400, message)) { _ = try Self.decode(text, as: ServiceSpec.self) }
    }

    @Test func `strings and numbers are read exactly`() throws {
        #expect(
            try Self.decode(#" [ "\u0041\n\/\\\"é" , "\ud83d\ude00", "\ud83dx", "\ude00" ] "#, as: [String].self)
                == ["A\n/\\\"é", "😀", "\u{fffd}x", "\u{fffd}"])
        #expect(try Self.decode("[18446744073709551615,0]", as: [UInt64].self) == [.max, 0])
        #expect(try Self.decode("[0.25,-1e-3,null]", as: [Double?].self) == [0.25, -0.001, nil])
    }

    @Test(arguments: ["services", "tasks"])
    func `recorded objects have the same meaning as for Foundation`(name: String) throws {
        let folder = Checkout.file("Tests/Unit/Shared/DockerAPI/Recorded")
        let data = try Data(contentsOf: folder.appending(path: name + ".json"))
        if name == "services" {
            #expect(try JSONBody.decode([SwarmService].self, from: data) == JSONDecoder().decode([SwarmService].self, from: data))
        } else {
            #expect(try JSONBody.decode([SwarmTask].self, from: data) == JSONDecoder().decode([SwarmTask].self, from: data))
        }
    }

    /// `docker inspect` shows the text as it is.
    @Test func `responses have the engine's order of fields`() throws {
        struct Inner: Encodable {}
        struct Sample: Encodable {
            var zone = "a/b \"é\"\n"
            var count: UInt64 = .max
            var ratio = 0.5
            var whole = 3.0
            var isOn = true
            var missing: Int?
            var labels = ["b": "2", "a": "1", "c": nil]
            var list = [Inner(), Inner()]
            var time = Timestamp(nanoseconds: 0)
        }
        let text =
            #"{"zone":"a/b \"é\"\n","count":18446744073709551615,"ratio":0.5,"whole":3,"isOn":true,"#
            + #""labels":{"a":"1","b":"2","c":null},"list":[{},{}],"time":"\#(Timestamp(nanoseconds: 0))"}"#
        #expect(String(buffer: try Response.encoded(Sample())) == text)
        #expect(String(buffer: try Response.encoded([1, 2])) == "[1,2]")
    }

    /// Only what the gateway sets may change in a message that it passes on.
    @Test func `an edited text keeps all other values`() throws {
        let text = #"{"Big":12345678901234567890.5,"a\tb":"\r\n\"\\é😀","twice":1,"twice":2,"hostconfig":{"x":[null,true,{}]}}"#
        var value = try JSONParser.parse(text.utf8)
        #expect(value.text == text)
        value[field: "HostConfig"]?[field: "Dns"] = .array([.string("::1")])
        #expect(value.text == text.replacing("{}]}}", with: #"{}],"Dns":["::1"]}}"#))
    }

    @Test(arguments: 0..<200) func `a malformed text is refused or read as valid JSON`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var text = Array(#"{"a":{"b":["x\"y",1,{}],"Network":["n"]},"Swarm":{"c":"}"},"Plugins":{"Network":null}}"#.utf8)
        for _ in 0..<Int.random(in: 0...4, using: &random) {
            text[Int.random(in: 0..<text.count, using: &random)] = #"{}[]",:\ x"#.utf8.randomElement(using: &random) ?? 0
        }
        guard var value = try? JSONParser.parse(text) else { return }
        value["Swarm"] = .number("1")
        value["Plugins"]?["Network"] = .number("2")
        #expect(try JSONParser.parse(value.text.utf8).text == value.text)
    }
}
