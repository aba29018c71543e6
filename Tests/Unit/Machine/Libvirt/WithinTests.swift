import Foundation
import Testing

@Suite
struct WithinTests {
    @Test func `a body that blocks is abandoned after the timeout`() async throws {
        let release = DispatchSemaphore(value: 0)
        defer { release.signal() }
        await #expect(throws: TimeoutExceeded.self) { try await within(.milliseconds(100)) { release.wait() } }
        #expect(try await within(.seconds(60)) { 1 } == 1)
    }

    @Test func `errors of the body are rethrown`() async {
        await #expect(throws: CocoaError.self) { try await within(.seconds(60)) { throw CocoaError(.userCancelled) } }
    }

    @Test func `an anonymous file can be read by its path`() throws {
        let file = try AnonymousFile()
        try file.handle.write(contentsOf: Data("x".utf8))
        #expect(try Data(contentsOf: URL(fileURLWithPath: file.path)) == Data("x".utf8))
        let target = try FileManager.default.destinationOfSymbolicLink(atPath: file.path)
        #expect(target.hasSuffix(" (deleted)"))
    }
}
