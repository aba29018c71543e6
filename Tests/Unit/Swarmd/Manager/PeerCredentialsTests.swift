import FoundationEssentials
import SeededRandom
import Testing

@testable import SwarmNodeRuntime
@testable import SwarmSecurity

/// Certificates that managers' stores use among each other, and their renewal.
@Suite struct PeerCredentialsTests {
    private let now = Date(timeIntervalSince1970: 1_795_252_502)
    private let day: TimeInterval = 86_400

    @Test func `a manager issues a certificate for its current address`() throws {
        let authority = try PeerAuthority.create(now: now)
        let first = try PeerCredentials(authority, nodeID: "m1", address: "10.0.0.1", now: now)
        #expect(first.serves("10.0.0.1", at: now))
        #expect(!first.serves("10.0.0.2", at: now))
        #expect(!first.serves("10.0.0.1", at: now + 91 * day))
        // The clock was set back to before the certificate's start.
        #expect(!first.serves("10.0.0.1", at: now - 2 * day))

        let late = now + 400 * day
        let renewed = try #require(try first.renewed(nodeID: "m1", address: "10.0.0.2", now: late))
        #expect(renewed.serves("10.0.0.2", at: late) && !renewed.serves("10.0.0.1", at: late))
        #expect(renewed.authority == first.authority && renewed.authorityKey == first.authorityKey && renewed.key != first.key)
        #expect(try PeerCertificate(pem: renewed.certificate).nodeID == "m1")
    }

    @Test func `renewal requires the authority's key`() throws {
        let authority = try PeerAuthority.create(now: now)
        let issued = try authority.issue(nodeID: "m1", addresses: ["10.0.0.1"], now: now)
        let text = String(
            decoding: try JSONEncoder().encode([
                "authority": authority.certificatePEM, "certificate": issued.certificatePEM, "key": issued.keyPEM,
            ]), as: UTF8.self)
        // As saved by a manager that has not read the authority's key from its store yet.
        let kept = try JSONDecoder().decode(PeerCredentials.self, from: Data(text.utf8))
        #expect(kept.serves("10.0.0.1", at: now))
        #expect(try kept.renewed(nodeID: "m1", address: "10.0.0.1", now: now) == nil)
    }

    @Test func `renewal happens between half and 4/5 of the lifetime`() throws {
        let life = CertificateValidity(notBefore: now - day, notAfter: now + 90 * day)
        var random = SeededRandom(seed: 1)
        var dates: Set<Int> = []
        for _ in 0..<50 {
            let schedule = RenewalSchedule(life, using: &random)
            let due = try #require((0...90).first { schedule.wait(at: now + Double($0) * day) == nil })
            #expect((46...72).contains(due))
            dates.insert(due)
        }
        #expect(dates.count > 10)
    }

    @Test func `the renewal schedule tolerates clock changes`() {
        let life = CertificateValidity(notBefore: now - day, notAfter: now + 90 * day)
        var random = SeededRandom(seed: 1)
        let schedule = RenewalSchedule(life, using: &random)
        #expect(schedule.wait(at: now) == .seconds(60))
        // One day forward, one day back to just after issuance, and slightly earlier: the certificate remains valid.
        #expect(schedule.wait(at: now + day) == .seconds(60))
        #expect(schedule.wait(at: now - 3000) == .seconds(60))
        // Past expiry, and so far back that the certificate is not valid yet.
        #expect(schedule.wait(at: now + 100 * day) == nil)
        #expect(schedule.wait(at: now - 2 * day) == nil)
    }

    @Test func `a wrong clock is named as the cause`() throws {
        let life = CertificateValidity(notBefore: now - day, notAfter: now + 90 * day)
        #expect(life.problem(of: "it", at: now) == nil)
        #expect(
            life.problem(of: "the certificate of this node", at: now - 2 * day)
                == "the certificate of this node is valid from 2026-11-20T09:15:02Z on, and the clock of this node says "
                + "2026-11-19T09:15:02Z: set the clock")
        #expect(
            life.problem(of: "the certificate of this node", at: now + 91 * day)
                == "the certificate of this node was valid until 2027-02-19T09:15:02Z, and the clock of this node says "
                + "2027-02-20T09:15:02Z: set the clock if it is wrong")
    }
}
