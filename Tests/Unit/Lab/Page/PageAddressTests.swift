import Foundation
import Testing

@testable import LabPage

struct PageAddressTests {
    @Test func `the address remains the same after a restart, and only its owner can read it`() throws {
        let file = FileManager.default.temporaryDirectory.appending(path: "page-\(UUID().uuidString).html")
        defer { try? FileManager.default.removeItem(at: file) }
        #expect(PageAddress.stored(in: file) == nil)
        let address = PageAddress(host: "127.0.0.1", port: 8123, key: PageAddress.newKey())
        #expect(address.text.wholeMatch(of: ##/http://127\.0\.0\.1:8123/#[0-9a-f]{32}/##) != nil)
        try address.store(in: file)
        let stored = try #require(PageAddress.stored(in: file))
        #expect(stored.port == 8123)
        #expect(stored.key == address.key)
        let attributes = try FileManager.default.attributesOfItem(atPath: file.path)
        #expect(attributes[.posixPermissions] as? Int == 0o600)
    }

    @Test(arguments: [
        (#"{"type":"enter","key":"k"}"#, true), (#"{"type":"lesson","command":"undo","exercise":2}"#, true),
        (#"{"type":"control","command":"kill","machine":"worker-1"}"#, true), (#"{"type":"control","command":"format"}"#, false),
        (#"{"type":"control","command":"kill"}"#, false), (#"{"type":"unknown"}"#, false), ("[]", false), ("", false),
    ])
    func `only known requests are read`(text: String, isKnown: Bool) {
        let request = try? JSONDecoder().decode(PageRequest.self, from: Data(text.utf8))
        #expect((request != nil) == isKnown)
    }
}
