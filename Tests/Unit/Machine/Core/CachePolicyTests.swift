import Foundation
import Synchronization
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

struct CachePolicyTests {
    private let folder: TemporaryFolder
    private let machines: Machines

    init() throws {
        folder = try TemporaryFolder()
        machines = Machines(store: MachineStore(root: folder.url, cache: folder.url.appending(path: "cache")))
    }

    @Test func `a cache that is turned off keeps the entries of other labs`() async throws {
        var note = ParkingLot.Note(owner: "other", built: Date())
        note.size = 1 << 20
        try ParkingLot.write(note, in: ParkingLot(store: machines.store).makeFolder())
        try await machines.trimParked(to: 0)
        #expect(machines.parked.count == 1)
    }

    @Test func `eviction removes an interrupted entry, but not the user's files`() async throws {
        let interrupted = try ParkingLot(store: machines.store).makeFolder()
        let own = folder.url.appending(path: "parked/ideas")
        try MachineStore.makeFolder(own.appending(path: "machines"))
        try await machines.evict { _ in true }
        #expect(!FileManager.default.fileExists(atPath: interrupted.path))
        #expect(FileManager.default.fileExists(atPath: own.path))
    }

    @Test func `a lab whose provisioning may download something is not cached`() async throws {
        var request = CreateRequest(name: "a")
        request.customization.scripts = ["apt-get install -y python3-pip", "pip install flask"]
        let lines = Mutex<[String]>([])
        #expect(try await machines.origins(of: [request]) { line in lines.withLock { $0.append(line) } } == nil)
        let note = try #require(lines.withLock { $0.first })
        #expect(note.contains("pip install") && note.contains("\"setup\""))
    }

    @Test func `a layer of an earlier release is used until it expires or is rebuilt`() throws {
        func layer(daysOld: Double) throws -> CustomLayer {
            let created = Date(timeIntervalSinceNow: -daysOld * 86400).timeIntervalSinceReferenceDate
            let note =
                #"{"digest":"0123456789ab","image":"a","isLight":true,"daemonFile":"{}","created":\#(created),"size":1,"users":[]}"#
            return try JSONDecoder().decode(CustomLayer.self, from: Data(note.utf8))
        }
        let old = try layer(daysOld: 6)
        var rebuilt = try layer(daysOld: 0)
        rebuilt.digest = "ba9876543210"
        #expect(!old.isOutdated(among: [old, rebuilt]))
        rebuilt.inputs = old.digest
        #expect(old.isOutdated(among: [old, rebuilt]))
        #expect(!rebuilt.isOutdated(among: [old, rebuilt]))
        #expect(try layer(daysOld: 8).isOutdated(among: []))
    }
}
