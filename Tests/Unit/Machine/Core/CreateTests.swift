import Basics
import Foundation
import Synchronization
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

/// `create` with the driver `none`, which does not need libvirt.
@Suite struct CreateTests {
    private func request(_ name: String) -> CreateRequest {
        var request = CreateRequest(name: name)
        request.driverName = "none"
        request.url = "tcp://192.0.2.1:2376"
        return request
    }

    @Test func `a new machine has exactly the expected files`() async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        try await machines.create(request("n1")) { _ in }
        let machine = try machines.machine("n1")
        #expect(try await machine.url() == "tcp://192.0.2.1:2376")
        #expect(try await machine.state() == .running)
        #expect(try folder.mode("machines/n1/config.json") == 0o600)
        #expect(try folder.mode("machines/n1/key.pem") == 0o600)
        let files = try FileManager.default.contentsOfDirectory(atPath: folder.url.appending(path: "machines/n1").path)
        #expect(Set(files) == ["config.json", "ca.pem", "cert.pem", "key.pem"])
        let all = try FileManager.default.contentsOfDirectory(atPath: folder.url.appending(path: "machines").path)
        #expect(all == ["n1"])
    }

    @Test func `a name can only be used once`() async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        try await machines.create(request("n1")) { _ in }
        await #expect(throws: MachineError.alreadyExists("n1")) { try await machines.create(request("n1")) { _ in } }
        #expect(machines.store.names() == ["n1"])
    }

    @Test func `only one of many concurrent creates succeeds`() async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        let wins = await withTaskGroup(of: Bool.self) { group in
            for _ in 0..<16 {
                group.addTask { (try? await machines.create(request("n1")) { _ in }) != nil }
            }
            return await group.reduce(0) { $0 + ($1 ? 1 : 0) }
        }
        #expect(wins == 1)
        #expect(machines.store.names() == ["n1"])
        let all = try FileManager.default.contentsOfDirectory(atPath: folder.url.appending(path: "machines").path)
        #expect(all == ["n1"])
    }

    @Test(arguments: ["", "../x", "a b", "-x"])
    func `an invalid name creates nothing`(_ name: String) async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        await #expect(throws: MachineError.invalidName(name)) { try await machines.create(request(name)) { _ in } }
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.url.path).isEmpty)
    }

    @Test func `a failed check leaves nothing behind`() async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url, cache: folder.url.appending(path: "none")))
        var wanted = CreateRequest(name: "n1")
        wanted.image = "feedface"
        let request = wanted
        let error = await #expect(throws: MachineError.self) {
            try await machines.create(request) { _ in }
        }
        #expect("\(try #require(error))".hasPrefix("Error with pre-create check: \"there is no image \\\"feedface\\\""))
        #expect(machines.store.names().isEmpty)
        let all = try FileManager.default.contentsOfDirectory(atPath: folder.url.appending(path: "machines").path)
        #expect(all.isEmpty)
    }

    @Test func `a missing SSH key is reported before anything else happens`() async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        var wanted = CreateRequest(name: "n1")
        (wanted.driverName, wanted.host, wanted.sshKey) = ("generic", "127.0.0.1", "\(folder.url.path)/my key")
        let request = wanted
        let lines = Mutex<[String]>([])
        await #expect(throws: MachineError.preCreateCheck("SSH key does not exist: \"\(request.sshKey)\"")) {
            try await machines.create(request) { line in lines.withLock { $0.append(line) } }
        }
        #expect(lines.withLock { $0.last } == "Running pre-create checks...")
    }

    @Test(arguments: [true, false])
    func `only a machine that remains is worth a login`(_ isRemoved: Bool) async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        var request = request("n1")
        request.url = "tcp://127.0.0.1:1"
        try await machines.create(request) { _ in }
        let provisioner = Provisioner(
            machine: try machines.machine("n1"), log: { _ in }, timeout: .zero, removesOnFailure: isRemoved)
        let error = await #expect(throws: MachineError.self) { try await provisioner.waitForEngine() }
        #expect("\(try #require(error))".contains("ssh n1") == !isRemoved)
    }

    @Test func `the remains of a killed create are removed`() async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        try await machines.create(request("n1")) { _ in }
        // The state after a `kill -9` just before the end: everything exists, and the lock is free.
        let staging = machines.store.stagingFolder(of: "n2")
        try FileManager.default.moveItem(at: machines.store.folder(of: "n1"), to: staging)
        try Data().write(to: staging.appending(path: "lock"))
        let lines = Mutex<[String]>([])
        await machines.recover { line in lines.withLock { $0.append(line) } }
        #expect(lines.withLock { $0 } == ["Removing the remains of an interrupted create of \"n2\"..."])
        #expect(!FileManager.default.fileExists(atPath: staging.path))
    }

    @Test func `a create that is still running is not disturbed`() async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        let staging = machines.store.stagingFolder(of: "n1")
        try MachineStore.makeFolder(staging)
        let held = try FileLock.tryAcquire(staging.appending(path: "lock"))
        await machines.recover { _ in Issue.record("took down a create that is under way") }
        #expect(FileManager.default.fileExists(atPath: staging.path))
        await #expect(throws: MachineError.alreadyExists("n1")) { try await machines.create(request("n1")) { _ in } }
        withExtendedLifetime(held) {}
    }

    @Test func `an invalid config.json only affects its own machine`() async throws {
        let folder = try TemporaryFolder()
        let machines = Machines(store: MachineStore(root: folder.url))
        try await machines.create(request("good")) { _ in }
        try MachineStore.makeFolder(machines.store.folder(of: "bad"))
        try Data("xyz".utf8).write(to: machines.store.folder(of: "bad").appending(path: "config.json"))
        let all = machines.all()
        #expect(all.count == 2)
        #expect(throws: MachineError.self) { try machines.machine("bad") }
        #expect(try machines.machine("good").name == "good")
    }
}
