import Foundation
import Processes
import Testing

@testable import LabPage

@Suite struct PageInvitationTests {
    @Test(.timeLimit(.minutes(5))) func `an invitation leads to the page once`() async throws {
        let (addresses, sink) = AsyncStream<String>.makeStream()
        async let serving: Void = PageInvitation(to: "http://127.0.0.1:1/#key").serve { sink.yield($0) }
        let address = try #require(await addresses.first { _ in true })
        func visit(_ url: String) async throws -> String {
            // Browsers open connections that stay silent, and a desktop has many others.
            let script = #"""
                for _ in {1..100}; do exec {idle}<>"/dev/tcp/127.0.0.1/$0"; done
                curl -s --noproxy '*' -w '%{http_code} %{redirect_url}' "$1"
                """#
            return try await Command("bash", ["-c", script, "\(URL(string: url)?.port ?? 0)", url]).run().text
        }
        #expect(!address.contains("key"))
        #expect(try await visit(String(address.dropLast())) == "404 ")
        #expect(try await visit(address) == "303 http://127.0.0.1:1/#key")
        try await serving
        #expect(try await visit(address) == "000 ")
    }

    @Test func `the visitor is the owner of the connecting socket`() {
        let sockets = """
              sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
               0: 0100007F:1F90 0100007F:A000 01 00000000:00000000 00:00000000 00000000  1000        0 11
               1: 0100007F:A000 0100007F:1F90 01 00000000:00000000 00:00000000 00000000  1001        0 12
               2: 0100007F:A001 0100007F:1F90 06 00000000:00000000 03:00000000 00000000     0        0 0
            """
        #expect(PageInvitation.owner(from: 0xA000, to: 8080, in: sockets) == 1001)
        #expect(PageInvitation.owner(from: 0xA001, to: 8080, in: sockets) == nil)
    }
}
