import Foundation
import Processes
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

@Suite struct ImageCacheTests {
    private let folder: TemporaryFolder
    private let cache: ImageCache
    private let images: URL

    init() throws {
        folder = try TemporaryFolder()
        let store = MachineStore(root: folder.url, cache: folder.url.appending(path: "cache"))
        cache = ImageCache(store: store)
        images = store.cache.appending(path: "images")
        try FileManager.default.createDirectory(at: images, withIntermediateDirectories: true)
    }

    private func makeImage(_ name: String, bytes: Int) throws {
        let image = images.appending(path: name)
        try FileManager.default.createDirectory(at: image.appending(path: "registry"), withIntermediateDirectories: true)
        try Data(repeating: 7, count: bytes / 2).write(to: image.appending(path: "disk.qcow2"))
        try Data(repeating: 7, count: bytes / 2).write(to: image.appending(path: "registry/blob"))
    }

    @Test func `only images are listed`() throws {
        try makeImage("node-0123456789ab", bytes: 1000)
        try makeImage("containers-ba9876543210", bytes: 1000)
        try Data("the log of a build".utf8).write(to: images.appending(path: "node-build.log"))
        try Data().write(to: images.appending(path: ".node.lock"))
        try makeImage(".building-node", bytes: 1000)
        #expect(try Set(cache.entries().map(\.digest)) == ["0123456789ab", "ba9876543210"])
        #expect(throws: MachineError.self) { try cache.find("build") }
    }

    @Test func `container images of an earlier release are served until the present ones are built`() throws {
        #expect(try cache.containerImages() == nil)
        try makeImage("containers-ba9876543210", bytes: 1000)
        #expect(try cache.containerImages()?.lastPathComponent == "containers-ba9876543210")
        let present = "containers-\(try #require(ImageRecipe.find(.containers)).digest())"
        try makeImage(present, bytes: 1000)
        let old = Date(timeIntervalSince1970: 1)
        try FileManager.default.setAttributes([.modificationDate: old], ofItemAtPath: images.appending(path: present).path)
        #expect(try cache.containerImages()?.lastPathComponent == present)
    }

    @Test func `a guest image of an earlier release can be chosen`() throws {
        try makeImage("node-0123456789ab", bytes: 1000)
        let error = #expect(throws: MachineError.self) { try cache.currentGuestImage() }
        #expect(error?.description.contains("--libvirt-image 0123456789ab") == true)
    }

    @Test func `the size of an image is its disk usage`() throws {
        try makeImage("node-0123456789ab", bytes: 8 << 20)
        let size = try cache.find("0123456789ab").size
        // File systems add some metadata, and may compress files.
        #expect(size <= 9 << 20)
        #expect(try size == Self.diskUsage(of: images.appending(path: "node-0123456789ab")))
    }

    @Test func `an archive carries images to another cache`() async throws {
        try makeImage("containers-ba9876543210", bytes: 1000)
        let (other, archive) = (try TemporaryFolder(), folder.url.appending(path: "images.tar.zst"))
        try await cache.save(try cache.entries(), to: archive)
        let target = ImageCache(store: MachineStore(root: other.url, cache: other.url.appending(path: "cache")))
        #expect(try await target.load(archive).map(\.isNew) == [true])
        #expect(try target.entries().map(\.digest) == ["ba9876543210"])
        #expect(try await target.load(archive).map(\.isNew) == [false])
    }

    @Test(arguments: [
        ("etc", "ln -s /etc containers-0123/registry"), ("name", "mkdir ../x; mv containers-0123 elsewhere"),
        ("node", "mv containers-0123 node-0123"), ("empty", "rm -r containers-0123"),
    ])
    func `an archive of something else changes nothing`(name: String, change: String) async throws {
        let (work, archive) = (folder.url.appending(path: name), folder.url.appending(path: "\(name).tar.zst"))
        try FileManager.default.createDirectory(at: work.appending(path: "containers-0123"), withIntermediateDirectories: true)
        var command = Command("sh", ["-c", "\(change); tar --zstd -cf \"$0\" *", archive.path])
        command.directory = work
        _ = try await command.run()
        await #expect(throws: (any Error).self) { try await cache.load(archive) }
        #expect(try cache.entries().isEmpty)
    }

    /// The output of du(1), in bytes.
    private static func diskUsage(of url: URL) throws -> Int64 {
        let du = Process()
        let output = Pipe()
        du.executableURL = URL(fileURLWithPath: "/usr/bin/du")
        du.arguments = ["--summarize", "--block-size=1", url.path]
        du.standardOutput = output
        try du.run()
        let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        du.waitUntilExit()
        return try #require(text.split(separator: "\t").first.flatMap { Int64($0) })
    }
}
