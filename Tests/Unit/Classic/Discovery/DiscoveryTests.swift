import NIOPosix
import Testing

@testable import ClassicDiscovery

@Suite struct DiscoveryTests {
    private func engines(_ text: String) async throws -> [String] {
        try await Discovery(text, group: .singletonMultiThreadedEventLoopGroup).engines().map(\.description)
    }

    @Test(arguments: [
        ("10.0.0.1:2375,10.0.0.2:2375", ["10.0.0.1:2375", "10.0.0.2:2375"]),
        ("nodes://10.0.0.[1:3]:2375", ["10.0.0.1:2375", "10.0.0.2:2375", "10.0.0.3:2375"]),
        ("a:1,a:1", ["a:1"]), ("[fd00::1]:2375", ["[fd00::1]:2375"]),
    ])
    func `lists contain addresses and ranges`(text: String, expected: [String]) async throws {
        #expect(try await engines(text) == expected)
    }

    @Test(arguments: ["10.0.0.1", "a:0", "a:65536", "fd00::1:2375", "gopher://a:1", "consul://", "token://1234"])
    func `wrong addresses are rejected`(text: String) {
        #expect(throws: (any Error).self) { try Discovery(text, group: .singletonMultiThreadedEventLoopGroup) }
    }

    @Test func `files contain comments`() {
        #expect(
            EngineFile.parse("# engines\n10.0.0.1:2375 # first\n\n  10.0.0.2:2375\r\n") == ["10.0.0.1:2375", "10.0.0.2:2375"])
    }

    @Test func `a missing file is an error`() async throws {
        await #expect(throws: DiscoveryError.self) { try await engines("file:///nonexistent/engines") }
    }
}
