import Foundation
import Processes
import Testing

@testable import SwarmStore
@testable import SwarmStoreTests

@Suite(.timeLimit(.minutes(3))) struct EtcdAuthorityTests {
    @Test func `members change their authority one by one`() async throws {
        try await TestCluster.with(3) { cluster in
            let members = await cluster.members
            let files = members[0].configuration.peerIdentity
            let new = try await TestCertificates(in: cluster.folder, name: "new").identity
            func read(_ path: String) throws -> Data { try Data(contentsOf: URL(fileURLWithPath: path)) }
            func replace(_ path: String, with content: Data) throws {
                try content.write(to: URL(fileURLWithPath: path), options: .atomic)
            }
            let old = (authority: try read(files.authority), certificate: try read(files.certificate), key: try read(files.key))
            let former = "\(cluster.folder.path)/former"
            try replace(former + ".pem", with: old.certificate)
            try replace(former + "-key.pem", with: old.key)

            // Requests wait for restarts and elections, and none fails.
            let isDone = Flag()
            let writer = Task {
                var count = 0
                while !isDone.isRaised {
                    var change = Transaction()
                    let key = "k\(count)"
                    change.require(absent: key)
                    change.put(key, Data())
                    try await members[count % 3].store.commit(change)
                    count += 1
                    try await Task.sleep(for: .milliseconds(10))
                }
                return count
            }
            func reload() async throws {
                for member in members {
                    let process = try #require(await member.process.processID)
                    try await member.process.reloadAuthorities(within: .seconds(20))
                    #expect(await member.process.processID != process)
                    // Without a change there is no restart.
                    let restarted = await member.process.processID
                    try await member.process.reloadAuthorities(within: .seconds(20))
                    #expect(await member.process.processID == restarted)
                }
            }
            try replace(files.authority, with: old.authority + read(new.authority))
            try await reload()
            try replace(files.key, with: read(new.key))
            try replace(files.certificate, with: read(new.certificate))
            #expect(try await accepts(former, members[0]))
            try replace(files.authority, with: read(new.authority))
            try await reload()
            isDone.raise()
            let count = try await writer.value
            #expect(count > 0)
            #expect(try await members[1].store.read(prefix: "k").entries.count == count)
            for member in members { #expect(try await !accepts(former, member)) }
        }
    }

    @Test func `a member that has just removed its only peer leads after a restart`() async throws {
        try await TestCluster.with(2) { cluster in
            let (first, second) = await (cluster.members[0], cluster.members[1])
            let authority = URL(fileURLWithPath: first.configuration.peerIdentity.authority)
            try (Data(contentsOf: authority) + Data("\n".utf8)).write(to: authority, options: .atomic)
            try await first.members.remove(second.id)
            await cluster.kill(1)
            try await first.process.reloadAuthorities(within: .seconds(20))
            #expect(try await first.members.members().map(\.id) == [first.id])
            var change = Transaction()
            change.put("k", Data())
            try await first.store.commit(change)
        }
    }

    /// Returns true if a member's peer port accepts a certificate.
    private func accepts(_ certificate: String, _ member: TestCluster.Member) async throws -> Bool {
        let address = member.configuration.peerListenURL
        let script = "curl -sk --http1.1 -o /dev/null --cert \(certificate).pem --key \(certificate)-key.pem \(address)/version"
        return try await Command("bash", ["-c", script]).run().succeeded
    }
}
