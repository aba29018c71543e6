import Synchronization
import Testing

/// The API versions that the gateway accepts, while the engine is silent or changes.
@Suite(.timeLimit(.minutes(5)))
struct EngineVersionTests {
    private static func engine(maximum: @escaping @Sendable () -> String?) -> FakeEngine.Script {
        { socket in
            guard try socket.receiveMessage() != nil, let maximum = maximum() else { return }
            try socket.send(FakeEngine.answer(#"{"ApiVersion":"\#(maximum)","MinAPIVersion":"1.24"}"#))
        }
    }

    private static func status(of version: String, at gateway: GatewayFixture) async throws -> Int? {
        try await blocking { try gateway.connect().ask("GET", "/v\(version)/nodes")?.status }
    }

    @Test func `no version is refused before the engine has named its own`() async throws {
        let maximum = Mutex<String?>(nil)
        try await GatewayFixture.with(engine: Self.engine { maximum.withLock { $0 } }) { gateway async throws in
            #expect(try await Self.status(of: "1.51", at: gateway) == 200)
            maximum.withLock { $0 = "1.50" }
            #expect(try await Self.status(of: "1.51", at: gateway) == 400)
        }
    }

    @Test func `the version of an upgraded engine is accepted`() async throws {
        let maximum = Mutex<String?>("1.45")
        try await GatewayFixture.with(engine: Self.engine { maximum.withLock { $0 } }) { gateway async throws in
            #expect(try await Self.status(of: "1.51", at: gateway) == 400)
            maximum.withLock { $0 = "1.51" }
            #expect(try await Self.status(of: "1.51", at: gateway) == 200)
            maximum.withLock { $0 = nil }
            #expect(try await Self.status(of: "1.52", at: gateway) == 400)
        }
    }
}
