import Basics
import Foundation
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

/// Stores that share a host: those of several users, and instances of one store.
@Suite struct InstanceTests {
    @Test(arguments: [
        (nil, nil, "n1", "swarmlab"), ("alice", nil, "n1@alice", "swarmlab@alice"), (nil, "job7", "n1@job7", "swarmlab@job7"),
        ("alice", "job7", "n1@alice.job7", "swarmlab@alice.job7"),
    ])
    func `names in libvirt contain the user and the instance`(user: String?, instance: String?, domain: String, network: String) {
        let names = LibvirtNames(user: user, instance: instance)
        #expect(names.domain("n1") == domain)
        #expect(names.network == network)
    }

    @Test(arguments: [
        ([], "swarmlab@alice"), (["swarmlab"], "swarmlab"), (["swarmlab@alice"], "swarmlab@alice"),
        (["swarmlab", "swarmlab@alice"], "swarmlab@alice"), (["default"], "swarmlab@alice"),
    ])
    func `new machines reach those of the first release`(used: [String], network: String) {
        #expect(LibvirtNames(user: "alice", instance: nil).network(besides: Set(used)) == network)
    }

    @Test func `an instance has its own machines and shares images`() throws {
        let folder = try TemporaryFolder()
        let store = MachineStore(root: folder.url, cache: folder.url.appending(path: "cache"))
        let instance = store.instance("job7")
        #expect(instance.instanceName == "job7")
        #expect(store.instanceName == nil)
        #expect(instance.machines != store.machines)
        #expect(instance.cache == store.cache)
        #expect(instance.networkLock == store.networkLock)
        // The steps of a lab know only the folder.
        #expect(MachineStore(root: instance.root).instanceName == "job7")
        #expect(instance.instance("job7").root == instance.root)
    }

    @Test func `only an unused instance is removed`() throws {
        let folder = try TemporaryFolder()
        let store = MachineStore(root: folder.url)
        let instance = store.instance("job7")
        try MachineStore.makeFolder(instance.folder(of: "n1"))
        try MachineStore.makeFolder(instance.certificates)
        instance.removeIfUnused()
        #expect(store.instanceNames() == ["job7"])
        try instance.removeFolder(of: "n1")
        instance.removeIfUnused()
        #expect(store.instanceNames() == [])
        store.removeIfUnused()
        #expect(FileManager.default.fileExists(atPath: folder.url.path))
    }

    @Test func `a complete store in a folder called instances is no instance`() throws {
        let folder = try TemporaryFolder()
        let root = folder.url.appending(path: "instances/ci")
        try MachineStore.makeFolder(root.appending(path: "certs"))
        let store = MachineStore(root: root)
        #expect(store.instanceName == nil)
        store.removeIfUnused()
        #expect(FileManager.default.fileExists(atPath: store.certificates.path))
    }

    @Test func `an instance stays one, wherever the images are`() throws {
        let folder = try TemporaryFolder()
        let root = MachineStore(root: folder.url).instance("job7").root
        try MachineStore(root: root).prepare()
        try MachineStore.makeFolder(root.appending(path: "certs"))
        #expect(MachineStore(root: root).instanceName == "job7")
    }

    @Test func `a machine that is being removed can be recognised`() async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        var request = CreateRequest(name: "n1")
        request.driverName = "none"
        request.url = "tcp://192.0.2.1:2376"
        try await machines.create(request) { _ in }
        let machine = try machines.machine("n1")
        #expect(!machine.isBeingRemoved)
        let lock = try FileLock.tryAcquire(machine.folder.appending(path: ".removing"))
        #expect(machine.isBeingRemoved)
        lock?.release()
        #expect(!machine.isBeingRemoved)
    }

    @Test func `shared locks exclude only exclusive ones`() throws {
        let folder = try TemporaryFolder()
        let file = folder.url.appending(path: "lock")
        let locks = [try FileLock.tryAcquire(file, isShared: true), try FileLock.tryAcquire(file, isShared: true)]
        #expect(locks.allSatisfy { $0 != nil })
        #expect(try FileLock.tryAcquire(file) == nil)
        withExtendedLifetime(locks) {}
    }
}
