import DockerAPI
import Foundation
import Testing

@testable import SwarmGateway

/// Requests about the swarm and its nodes.
@Suite(.timeLimit(.minutes(5)))
struct SwarmCallTests {
    /// Sends one request and returns the status and the body.
    private static func ask(
        _ method: String, _ target: String, fields: [String] = [], body: String? = nil, refusal: APIError? = nil
    ) async throws -> (status: Int, text: String, calls: [String]) {
        try await GatewayFixture.with { gateway in
            await gateway.backend.set(refusal: refusal)
            let answer = try await blocking {
                let answer = try #require(try gateway.connect().ask(method, target, fields: fields, body: body))
                return (answer.status, answer.content)
            }
            return (answer.0, answer.1, await gateway.backend.calls)
        }
    }

    private static func message(_ text: String) -> String? {
        (try? JSONDecoder().decode([String: String].self, from: Data(text.utf8)))?["message"]
    }

    @Test(
        arguments: [
            ("POST", "/swarm/init", #"{"ListenAddr":"0.0.0.0:2377","Unknown":[1],"AdvertiseAddr":null}"#, "init 0.0.0.0:2377 -"),
            ("POST", "/v1.45/swarm/init", nil, "init - -"),
            ("POST", "/v1.24/swarm/join", #"{"RemoteAddrs":["a:2377"]}"#, #"join ["a:2377"]"#),
            ("POST", "/swarm/leave?force=1", nil, "leave true"),
            ("POST", "/swarm/leave?force=FALSE", nil, "leave false"),
            ("POST", "/swarm/leave", nil, "leave false"),
            ("POST", "/swarm/unlock", #"{"UnlockKey":"SWMKEY-1-x"}"#, "unlock SWMKEY-1-x"),
            ("POST", "/swarm/update?version=7&rotateWorkerToken=true", #"{"Name":"default"}"#, "update 7 default true false"),
            ("GET", "/swarm/unlockkey", nil, "unlockKey"),
            ("GET", "/nodes/beta", nil, "node beta"),
            ("GET", "/nodes/be%74a", nil, "node beta"),
            (
                "POST", "/nodes/beta/update?version=10", #"{"Role":"Manager","Availability":"drain"}"#,
                "updateNode beta 10 manager drain [:]"
            ),
            ("DELETE", "/nodes/beta?force=true", nil, "removeNode beta true"),
        ] as [(String, String, String?, String)])
    func `API requests call the backend`(method: String, target: String, body: String?, call: String) async throws {
        let answer = try await Self.ask(method, target, body: body)
        #expect(answer.status == 200)
        #expect(answer.calls == [call])
    }

    @Test(
        arguments: [
            ("POST", "/swarm/init", #"{"ListenAddr":"#, 400, "invalid JSON: unexpected EOF"),
            ("POST", "/swarm/init", " ", 400, "invalid JSON: got EOF while reading request body"),
            (
                "POST", "/swarm/init", #"{"ListenAddr":5}"#, 400,
                "invalid JSON: wrong type for ListenAddr"
            ),
            ("POST", "/swarm/update", "{}", 400, "invalid swarm version '': strconv.ParseUint: parsing \"\": invalid syntax"),
            (
                "POST", "/swarm/update?version=-1", "{}", 400,
                "invalid swarm version '-1': strconv.ParseUint: parsing \"-1\": invalid syntax"
            ),
            ("POST", "/swarm/update?version=1&rotateWorkerToken=x", "{}", 400, "invalid value for rotateWorkerToken: x"),
            (
                "POST", "/nodes/a/update?version=99999999999999999999", #"{"Role":"worker","Availability":"active"}"#, 400,
                "invalid node version '99999999999999999999': strconv.ParseUint: parsing \"99999999999999999999\": value out of range"
            ),
            ("POST", "/nodes/a/update?version=1", "{}", 400, "invalid Role: \"\""),
            ("POST", "/nodes/a/update?version=1", #"{"Role":"worker","Availability":"x"}"#, 400, "invalid Availability: \"x\""),
            ("GET", "/nodes/gamma", nil, 404, "node gamma not found"),
            ("GET", #"/nodes?filters={"x":["y"]}"#, nil, 400, "invalid filter 'x'"),
            ("GET", "/nodes?filters=x", nil, 400, "invalid filter"),
            ("GET", #"/nodes?filters={"membership":{"x":true}}"#, nil, 400, "Invalid membership filter: 'x'"),
            (
                "GET", "/v1.99/nodes", nil, 400, "client version 1.99 is too new. Maximum supported API version is 1.45"
            ),
            (
                "GET", "/v1.12/nodes", nil, 400,
                "client version 1.12 is too old. Minimum supported API version is 1.24, please upgrade your client to a newer version"
            ),
            ("GET", "/services/web", nil, 404, "service web not found"),
            ("GET", "/configs/c", nil, 404, "config c not found"),
            ("GET", #"/services?filters={"x":["y"]}"#, nil, 400, "invalid filter 'x'"),
        ] as [(String, String, String?, Int, String)])
    func `invalid swarm requests fail with Docker's messages`(
        method: String, target: String, body: String?, status: Int, text: String
    )
        async throws
    {
        let target = target.replacingOccurrences(of: "{", with: "%7B").replacingOccurrences(of: "}", with: "%7D")
        let answer = try await Self.ask(method, target, body: body)
        #expect(answer.status == status)
        #expect(Self.message(answer.text) == text)
    }

    @Test func `only JSON bodies are accepted`() async throws {
        try await GatewayFixture.with { gateway in
            try await blocking {
                let client = try gateway.connect()
                try client.send("POST /swarm/join HTTP/1.1\r\nHost: a\r\nContent-Type: text/plain\r\nContent-Length: 2\r\n\r\n{}")
                let first = try #require(try client.receiveMessage(answering: "POST"))
                #expect(first.status == 400)
                #expect(
                    Self.message(first.content) == "unsupported Content-Type header (text/plain): must be 'application/json'")
                try client.send("POST /swarm/join HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}")
                let second = try #require(try client.receiveMessage(answering: "POST"))
                #expect(Self.message(second.content) == "malformed Content-Type header (): mime: no media type")
            }
        }
    }

    @Test func `workers reject list requests`() async throws {
        for path in ["/services", "/tasks", "/secrets", "/configs", "/nodes", "/swarm", "/services/x"] {
            let answer = try await Self.ask("GET", path, refusal: APIError(503, "This node is not a swarm manager."))
            #expect(answer.status == 503)
            #expect(Self.message(answer.text) == "This node is not a swarm manager.")
        }
    }

    @Test(arguments: ["services", "tasks", "secrets", "configs"])
    func `an empty list is an empty JSON array`(kind: String) async throws {
        let list = try await Self.ask("GET", "/" + kind)
        #expect(list.status == 200)
        #expect(list.text == "[]\n")
    }

    @Test(
        arguments: [
            ("", ["n1abc", "n2abd"]),
            (#"{"role":{"manager":true}}"#, ["n1abc"]),
            (#"{"role":["worker"]}"#, ["n2abd"]),
            (#"{"id":["n2"]}"#, ["n2abd"]),
            (#"{"name":["al","x"]}"#, ["n1abc"]),
            (#"{"node.label":["zone=a"]}"#, ["n1abc"]),
            (#"{"node.label":["zone"]}"#, ["n1abc"]),
            (#"{"node.label":["zone=b"]}"#, []),
            (#"{"label":["disk=ssd"]}"#, ["n1abc"]),
            (#"{"membership":["pending"]}"#, []),
            (#"{"membership":["accepted"],"role":["manager","worker"]}"#, ["n1abc", "n2abd"]),
        ] as [(String, [String])])
    func `nodes are filtered`(filters: String, ids: [String]) async throws {
        let encoded = filters.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? ""
        let answer = try await Self.ask("GET", "/nodes?filters=" + encoded)
        let nodes = try JSONDecoder().decode([SwarmNode].self, from: Data(answer.text.utf8))
        #expect(nodes.map(\.id) == ids)
    }

    @Test func `a body above the limit is rejected`() async throws {
        try await GatewayFixture.with { gateway in
            try await blocking {
                let client = try gateway.connect()
                try client.send(
                    "POST /swarm/init HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: 9000000\r\n\r\n")
                let block = [UInt8](repeating: 32, count: 1 << 20)
                for _ in 0..<5 { try client.send(block) }
                #expect(try client.receiveMessage(answering: "POST")?.status == 413)
            }
            #expect(await gateway.backend.calls.isEmpty)
        }
    }

    @Test func `100 Continue is sent for requests to the swarm`() async throws {
        try await GatewayFixture.with { gateway in
            try await blocking {
                let client = try gateway.connect()
                try client.send(
                    "POST /swarm/init HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nExpect: 100-continue\r\n"
                        + "Transfer-Encoding: chunked\r\n\r\n")
                #expect(try client.receive(through: "\r\n\r\n") == "HTTP/1.1 100 Continue\r\n\r\n")
                try client.send("1\r\n{\r\n1\r\n}\r\n0\r\n\r\n")
                #expect(try client.receiveMessage(answering: "POST")?.content == "\"n1abc\"\n")
            }
        }
    }

    @Test func `ping has the swarm's state in a header`() async throws {
        try await GatewayFixture.with { gateway in
            try await blocking {
                let client = try gateway.connect()
                for (method, content) in [("HEAD", ""), ("GET", "OK")] {
                    let answer = try #require(try client.ask(method, "/_ping"))
                    #expect(answer.fields["swarm"] == "active/manager")
                    #expect(answer.fields["api-version"] == "1.45")
                    #expect(answer.content == content)
                }
            }
        }
    }

    @Test func `info combines engine and swarm`() async throws {
        try await GatewayFixture.with { gateway in
            var info = SwarmInfo(nodeID: "n1", localNodeState: "active")
            info.warnings = ["two managers"]
            await gateway.backend.set(info: info)
            try await blocking {
                let answer = try #require(try gateway.connect().ask("GET", "/v1.45/info"))
                #expect(
                    answer.content.hasPrefix(
                        #"{"ID":"x","Containers":3,"Plugins":{"Volume":["local"],"Network":["bridge","host","overlay"]"#))
                #expect(answer.content.contains(#""Big":12345678901234567890.5,"#))
                #expect(answer.content.hasSuffix(#","Warnings":["two managers"]}"# + "\n"))
                #expect(answer.content.contains(#""NodeID":"n1""#))
                #expect(!answer.content.contains("inactive"))
                #expect(answer.fields["server"] == "Docker/26.1.5 (linux)")
            }
        }
    }

    @Test(arguments: [
        ("GET / HTTP/1.1\r\n\r\n", "HTTP/1.1 400 Bad Request"), ("nonsense\r\n\r\n", "HTTP/1.1 400 Bad Request"),
        ("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "HTTP/1.1 505 HTTP Version Not Supported"),
        (
            "GET /x HTTP/1.1\r\nHost: a\r\nA: " + String(repeating: "x", count: 1 << 20),
            "HTTP/1.1 431 Request Header Fields Too Large"
        ),
    ])
    func `a malformed request closes the connection`(text: String, line: String) async throws {
        try await GatewayFixture.with { gateway in
            try await blocking {
                let client = try gateway.connect()
                try client.send(text)
                let answer = try #require(try client.receiveMessage(answering: "GET"))
                #expect(answer.line == line)
                #expect(answer.fields["connection"] == "close")
                #expect(try client.isAtEnd())
            }
        }
    }

    /// The engine reads some of these as `/swarm/init`, which would start its own Swarm mode.
    @Test(
        arguments: [
            ("POST", "http:/swarm/init", 400), ("POST", "http:/swarm/init?x=http://y/z", 400), ("POST", "swarm/init", 400),
            ("POST", "1http://x/swarm/init", 400), ("CONNECT", "x/swarm/init", 400), ("POST", "/%zz/../swarm/init", 400),
            ("POST", "//swarm/init", 301), ("POST", "/swarm//init", 301), ("POST", "/x/../swarm/init", 301),
            ("POST", "/v1.44/./swarm/init", 301), ("POST", "/%2e%2E/swarm/init", 301), ("POST", "/%2fswarm/init", 301),
            ("POST", "http://x//swarm/init", 301),
            ("POST", "/swarm/init/", 404), ("PUT", "/swarm/init", 404), ("GET", "/v1.44/swarm/init", 404),
            ("HEAD", "/swarm", 404),
            ("POST", "/Swarm/init", 404), ("post", "/swarm/init", 404), ("POST", "/secrets/x/y/z", 404),
        ] as [(String, String, Int)])
    func `no request about the swarm reaches the engine`(method: String, target: String, status: Int) async throws {
        let answer = try await Self.ask(method, target)
        #expect(answer.status == status && answer.calls.isEmpty, "\(answer)")
        // The engine's answers repeat the request.
        #expect(!answer.text.contains("line"))
    }

    @Test(
        arguments: [
            "/swarm/init", "/v1.44/swarm/init", "/%73warm/init", "/swarm%2Finit", "/%761.44/swarm/init", "http://x/swarm/init",
            "HTTPS://x:2376/v1.44/swarm/init?x=//y/z",
        ])
    func `all spellings of a path reach the swarm`(target: String) async throws {
        for fields in [[], ["Connection: Upgrade", "Upgrade: h2c", "HTTP2-Settings: AAMAAABkAAQAAP__"]] {
            let answer = try await Self.ask("POST", target, fields: fields)
            #expect(answer.status == 200 && answer.calls == ["init - -"], "\(answer)")
        }
    }

    @Test func `paths are redirected like the engine does`() async throws {
        try await GatewayFixture.with { gateway in
            try await blocking {
                let client = try gateway.connect()
                for (target, location) in [
                    ("/containers//web/json?size=1&x=//", "/containers/web/json?size=1&x=//"), ("/a/../..", "/"),
                    ("/b/./", "/b/"),
                    ("/v1.45//images/a%20b:c/json", "/v1.45/images/a%20b%3Ac/json"),
                ] {
                    let answer = try #require(try client.ask("GET", target))
                    #expect(answer.status == 301 && answer.fields["location"] == location)
                }
                for target in ["/containers/web/json", "/images/a/b/json", "/nope/", "*", "http://x/containers/a%2Fb/json"] {
                    #expect(try client.ask("GET", target)?.content.contains("GET \(target) HTTP/1.1") == true)
                }
            }
        }
    }
}
