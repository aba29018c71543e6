import Checkout
import Foundation
import Processes
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel
@testable import MachineRegistry

/// Runs the registry on an address of the loopback interface.
@Suite struct ImageRegistryTests {
    /// Returns a store whose upstream refuses connections: nothing listens on port 1.
    private func store(in folder: TemporaryFolder) throws -> MachineStore {
        let store = MachineStore(root: folder.url, cache: folder.url.appending(path: "cache"))
        _ = try RegistrySettings.current(store: store, environment: [RegistrySettings.variable: "http://127.0.0.1:1"])
        return store
    }

    private func status(_ method: String, _ url: String) async throws -> String {
        try await Command("curl", ["-s", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}", "-X", method, url]).output()
    }

    /// Adds an image without layers, and returns its digest.
    @discardableResult
    private func add(_ repository: String, to storage: RegistryStorage, layers: String = "") throws -> ContentDigest {
        let content = Data(#"{"layers": [\#(layers)], "place": "\#(storage.folder.lastPathComponent)"}"#.utf8)
        let file = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        try content.write(to: file)
        try storage.add(file, as: ContentDigest(of: content))
        try? FileManager.default.removeItem(at: file)
        try storage.setTag("latest", of: repository, to: ContentDigest(of: content))
        return ContentDigest(of: content)
    }

    @Test func `images that a former release builds later are served, but tags stay with the newest`() throws {
        let folder = try TemporaryFolder()
        let (newest, former) = (folder.url.appending(path: "newest"), folder.url.appending(path: "former"))
        let tagged = try add("whoami", to: RegistryStorage(folder: newest.appending(path: "registry")))
        let pinned = try add("whoami", to: RegistryStorage(folder: former.appending(path: "registry")), layers: " ")
        let served = ServedImages(folder: folder.url.appending(path: "served"))
        try served.add(newest)
        try served.add(newest, after: [former])
        let paths = try FileManager.default.subpathsOfDirectory(atPath: served.folder.path)
        #expect(paths.contains { $0.hasSuffix("\(pinned)".dropFirst("sha256:".count) + "/data") })
        #expect(RegistryStorage(folder: served.folder).completeDigest(of: "whoami", tag: "latest") == tagged)
    }

    @Test func `machines cannot change the registry's images`() async throws {
        let folder = try TemporaryFolder()
        let registry = ImageRegistry(store: try store(in: folder), address: "127.0.5.1")
        try await registry.ensureRunning()
        let process = try #require(registry.processID)
        defer { kill(process, SIGKILL) }
        #expect(try await status("GET", "\(registry.url)/v2/") == "200")
        #expect(try await status("POST", "\(registry.url)/v2/nginx/blobs/uploads/") == "405")
        #expect(try await status("PUT", "\(registry.url)/v2/nginx/manifests/latest") == "405")
        try await registry.ensureRunning()
        #expect(registry.processID == process)
    }

    @Test func `only machines of former releases keep port 5000 busy`() async throws {
        let folder = try TemporaryFolder()
        let store = try store(in: folder)
        let registry = ImageRegistry(store: store, address: "127.0.5.2")
        defer { _ = registry.processID.map { kill($0, SIGKILL) } }
        try await registry.ensureRunning()
        #expect(await !registry.isOurs(port: 5000))
        var former = try HostConfiguration(
            contentsOf: Checkout.file("Tests/Unit/Machine/Core/Recorded/483fc378.config.json"))
        former.driver.hostOnlyCIDR = "127.0.5.2/24"
        try MachineStore.makeFolder(store.folder(of: former.name))
        try store.save(former)
        try await registry.ensureRunning()
        #expect(await registry.isOurs(port: 5000))
    }

    @Test func `without internet, a whole image in the cache comes before the stand-in`() async throws {
        let folder = try TemporaryFolder()
        let store = try store(in: folder)
        let served = RegistryStorage(folder: ImageCache(store: store).servedImages.folder)
        let standIn = try add("library/nginx", to: served)
        let sources = ImageSources(store: store, standInDigests: [standIn]) { _ in }
        func pull() async throws -> ContentDigest {
            let link = sources.hub.storage.folder.appending(
                path: "docker/registry/v2/repositories/library/nginx/_manifests/tags/latest/current/link")
            try? FileManager.default.setAttributes(
                [.modificationDate: Date(timeIntervalSinceNow: -86400 * 90)], ofItemAtPath: link.path)
            return try await sources.digest(of: "library/nginx", tag: "latest", order: .publicFirst)
        }
        #expect(try await pull() == standIn)
        try add("library/nginx", to: sources.hub.storage, layers: #"{"digest": "\#(ContentDigest(of: Data([1])))"}"#)
        #expect(try await pull() == standIn, "a layer is missing")
        let cached = try add("library/nginx", to: sources.hub.storage)
        #expect(try await pull() == cached)
        // Former releases have loaded images beside the stand-ins.
        let loaded = try add("library/nginx", to: served, layers: " ")
        #expect(try await pull() == loaded)
    }

    @Test func `private images reach only their machines, and end with their owner`() async throws {
        let folder = try TemporaryFolder()
        let store = try store(in: folder)
        let images = PrivateImages(store: store, owner: "shop")
        let (shared, own) = (
            try add("library/app", to: ImageCache(store: store).loadedImages),
            try add("library/app", to: images.storage, layers: " ")
        )
        var machine = try HostConfiguration(
            contentsOf: Checkout.file("Tests/Unit/Machine/Core/Recorded/483fc378.config.json"))
        machine.driver.ipAddress = "192.168.99.100"
        try MachineStore.makeFolder(store.folder(of: machine.name))
        try store.save(machine)
        try images.grant(to: [machine.name])
        let sources = ImageSources(store: store, standInDigests: []) { _ in }
        func pull(from address: String) async throws -> ContentDigest {
            try await sources.forClient(address).digest(of: "library/app", tag: "latest", order: .standInsFirst)
        }
        #expect(try await pull(from: "192.168.99.100") == own)
        #expect(try await pull(from: "192.168.99.101") == shared)
        try images.remove()
        #expect(try await pull(from: "192.168.99.100") == shared)
    }

    @Test(arguments: [
        "/v2/../../etc/manifests/passwd", "/v2/a/manifests/..", "/v2/a/blobs/sha256:../../x", "/v2/A/manifests/latest",
        "/v2/a/%2e%2e/tags/list",
        "/v2/manifests/latest", "/v1/_ping", "/v2/a/blobs/latest", "/v2/" + String(repeating: "a/", count: 600) + "manifests/1",
    ])
    func `names from machines lead to no other files`(target: String) { #expect(RegistryRequest(target) == nil) }

    @Test func `requests of engines with containerd's store are understood`() {
        #expect(
            RegistryRequest("/v2/traefik/whoami/manifests/v1.10?ns=docker.io")
                == .taggedManifest(repository: "traefik/whoami", tag: "v1.10"))
    }

    @Test(arguments: [
        ("Mirror.example.com/", "https://mirror.example.com"), (" http://10.0.0.1:5000/v2/\r\n", "http://10.0.0.1:5000"),
        ("https://example.com/hub", "https://example.com/hub"), ("docker.io", RegistrySettings.dockerHub),
        ("", RegistrySettings.dockerHub),
    ])
    func `another upstream lasts, and does not get the login`(typed: String, upstream: String) throws {
        let folder = try TemporaryFolder()
        let store = try store(in: folder)
        var settings = try RegistrySettings(store: store)
        settings.login = .init(user: "anna", password: "secret")
        try settings.save(in: store)
        _ = try RegistrySettings.current(store: store, environment: [RegistrySettings.variable: typed])
        let later = try RegistrySettings.current(store: store.instance("job7"), environment: [:])
        #expect(later.upstream == upstream && later.login == nil)
    }

    @Test(arguments: ["ftp://example.com", "https://anna:secret@example.com", "https://"])
    func `a wrong upstream is refused`(typed: String) throws {
        let folder = try TemporaryFolder()
        #expect(throws: MachineError.self) {
            try RegistrySettings.current(store: try store(in: folder), environment: [RegistrySettings.variable: typed])
        }
    }

    @Test func `images of a former release remain under their digests`() throws {
        let folder = try TemporaryFolder()
        func set(_ name: String, _ digest: String) throws -> URL {
            let set = folder.url.appending(path: name)
            for (path, text) in [("revisions/sha256/\(digest)/link", digest), ("tags/latest/current/link", digest)] {
                let file = set.appending(path: "registry/web/_manifests/\(path)")
                try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
                try Data(text.utf8).write(to: file)
            }
            return set
        }
        let served = ServedImages(folder: folder.url.appending(path: "served"))
        func file(_ path: String) throws -> String {
            try String(contentsOf: served.folder.appending(path: "web/_manifests/\(path)/link"), encoding: .utf8)
        }
        let (old, new) = (try set("old", "a1"), try set("new", "b2"))
        try served.add(old)
        try served.add(new, after: [old])
        #expect(try file("tags/latest/current") == "b2")
        #expect(try file("revisions/sha256/a1") == "a1")
        // A package replaces its images.
        try FileManager.default.removeItem(at: old)
        try served.add(new)
        #expect(try file("revisions/sha256/a1") == "a1")
    }
}
