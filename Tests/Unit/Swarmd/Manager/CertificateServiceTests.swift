import Foundation
import GRPCCore
import Testing

@testable import SwarmManager

@Suite struct CertificateServiceTests {
    @Test func `a certificate can be renewed after a time off`() throws {
        let (expiry, day) = (Date(timeIntervalSince1970: 1_795_252_502), 86_400.0)
        var node = RolePlanTests.node("n", is: .worker, desired: .worker)
        node.state = .down
        try CertificateService.checkReturn(of: node, expired: expiry, now: expiry + 300 * day)
        #expect(throws: RPCError.self) {
            try CertificateService.checkReturn(of: node, expired: expiry, now: expiry + 366 * day)
        }
        // The certificate was copied.
        node.state = .ready
        #expect(throws: RPCError.self) { try CertificateService.checkReturn(of: node, expired: expiry, now: expiry + day) }
    }
}
