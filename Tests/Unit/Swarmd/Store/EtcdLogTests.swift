import Logging
import Testing

@testable import SwarmStore

@Suite struct EtcdLogTests {
    private let log = EtcdLog(Logger(label: "etcd") { _ in SwiftLogNoOpLogHandler() })

    @Test func `a removed member is recognized`() {
        log.record(#"{"level":"warn","msg":"server error","error":"the member has been permanently removed from the cluster"}"#)
        #expect(log.reportsRemoval && !log.reportsLostMembership)
    }

    @Test func `a slow request does not hide an error`() {
        log.record(#"{"level":"error","msg":"failed to save","error":"no space left on device"}"#)
        log.record(#"{"level":"warn","msg":"request stats","time spent":"1.2s"}"#)
        #expect(log.lastError == "failed to save: no space left on device")
    }

    /// etcd 3.5 crashes if a status request arrives just as its member is removed.
    @Test func `a member that crashes during its removal is recognized`() {
        log.record(#"{"level":"panic","msg":"failed to find local ID in cluster members"}"#)
        log.record("panic: failed to find local ID in cluster members")
        #expect(log.reportsLostMembership && !log.reportsRemoval)
    }
}
