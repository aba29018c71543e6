import Foundation
import Libvirt
import TestRequirements
import Testing

@testable import MachineCore
@testable import MachineCoreTests
@testable import MachineHost
@testable import MachineModel

/// The storage pool on a real libvirt, in the test environment (scripts/environments/testbed).
@Suite(.needsLibvirt, .serialized)
struct DiskPoolTests {
    @Test func `disks can be created and removed concurrently`() async throws {
        let folder = try TemporaryFolder()
        let image = try ImageCache(store: MachineStore(root: folder.url)).currentGuestImage()
        let host = LibvirtHost(uri: nil)
        let base = try await host.perform { try DiskPool.ensure($0).ensureBase(image) { _ in } }
        try await withThrowingTaskGroup(of: Void.self) { group in
            for number in 0..<8 {
                group.addTask {
                    for _ in 0..<10 {
                        try await host.perform { connection in
                            let disk = try DiskPool.ensure(connection).createDisk(
                                machine: "m\(number)", upon: base.disk)
                            #expect(disk.hasSuffix("/m\(number).qcow2"))
                        }
                        try await host.perform { try DiskPool.find($0)?.removeDisk(of: "m\(number)") }
                    }
                }
            }
            try await group.waitForAll()
        }
        let left = try await host.perform { try DiskPool.find($0)?.pool.volumes().map(\.name) ?? [] }
        #expect(left.allSatisfy { $0.hasPrefix("base-") || $0.hasPrefix("template-") })
    }

    @Test func `disks shrink when the guest discards blocks`() async throws {
        let folder = try TemporaryFolder()
        let image = try ImageCache(store: MachineStore(root: folder.url)).currentGuestImage()
        let disk = try await LibvirtHost(uri: nil).perform { connection in
            let pool = try DiskPool.ensure(connection)
            return try pool.createDisk(machine: "m1", upon: pool.ensureBase(image) { _ in }.disk)
        }
        // The version in the header of a qcow2 file. Disks of version 2 do not shrink if they have a base.
        let header = try FileHandle(forReadingFrom: URL(filePath: disk)).read(upToCount: 8)
        #expect(header?.last == 3)
        try await LibvirtHost(uri: nil).perform { try DiskPool.find($0)?.removeDisk(of: "m1") }
    }

    @Test func `the console log continues after a rotation, and nothing remains of it`() async throws {
        let pool = try #require(try await LibvirtHost(uri: nil).perform { try DiskPool.ensure($0).pool.targetPath })
        for (file, text) in [
            ("m1.console", "new"), ("m1.console.0", "middle, "), ("m1.console.1", "old, "), ("m1.console.x", ""),
        ] {
            try Data(text.utf8).write(to: URL(filePath: pool).appending(path: file))
        }
        defer { try? FileManager.default.removeItem(atPath: "\(pool)/m1.console.x") }
        let tail = try await LibvirtHost(uri: nil).perform { try DiskPool.find($0)?.consoleTail(of: "m1") }
        #expect(tail == Data("middle, new".utf8))
        try await LibvirtHost(uri: nil).perform { try DiskPool.find($0)?.removeDisk(of: "m1") }
        #expect(try FileManager.default.contentsOfDirectory(atPath: pool).filter { $0.hasPrefix("m1.") } == ["m1.console.x"])
    }
}
