import Crypto
import Foundation
import Testing

@testable import MachineCore

struct LoadedImageTests {
    @Test(arguments: [
        ("shop:dev", "library/shop", "dev", true), ("acme/shop", "acme/shop", "latest", true),
        ("docker.io/acme/shop:1", "acme/shop", "1", true), ("ghcr.io/acme/shop:1.2", "loaded/ghcr.io/acme/shop", "1.2", false),
        ("localhost:5000/shop", "loaded/localhost_5000/shop", "latest", false),
        ("localhost/shop:dev", "library/shop", "dev", false),
    ])
    func `machines pull images by their own names where engines ask the mirror`(
        name: String, path: String, tag: String, isOnMirror: Bool
    ) {
        let image = LoadedImage(name: name)
        #expect(image.isOnMirror == isOnMirror)
        #expect(image.mirrorName == "\(path):\(tag)")
    }

    @Test func `a new build replaces the tag, and the former one remains`() throws {
        let folder = try TemporaryFolder()
        let storage = RegistryStorage(folder: folder.url)
        func add(_ text: String) throws -> String {
            let digest = SHA256.hash(data: Data(text.utf8)).map { String(format: "%02x", $0) }.joined()
            let blob = folder.url.appending(path: digest)
            try Data(text.utf8).write(to: blob)
            try storage.add(Data("manifest of \(text)".utf8), blobs: [blob], to: "library/shop", tag: "dev")
            return digest
        }
        let (old, new) = (try add("one"), try add("two"))
        let root = folder.url.appending(path: "docker/registry/v2")
        for digest in [old, new] {
            let data = root.appending(path: "blobs/sha256/\(digest.prefix(2))/\(digest)/data")
            #expect(FileManager.default.fileExists(atPath: data.path))
        }
        let tags = root.appending(path: "repositories/library/shop/_manifests/tags/dev")
        let current = try String(contentsOf: tags.appending(path: "current/link"), encoding: .utf8)
        let manifest = root.appending(path: "blobs/sha256/\(current.dropFirst(7).prefix(2))/\(current.dropFirst(7))/data")
        #expect(try String(contentsOf: manifest, encoding: .utf8) == "manifest of two")
        #expect(try FileManager.default.contentsOfDirectory(atPath: tags.appending(path: "index/sha256").path).count == 2)
    }
}
