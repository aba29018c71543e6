import Foundation
import Testing

@testable import MachineCore
@testable import MachineModel
@testable import MachineRegistry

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
        func add(_ text: String) throws -> ContentDigest {
            let file = folder.url.appending(path: text)
            try Data(text.utf8).write(to: file)
            let digest = try ContentDigest(ofFile: file)
            try storage.add(file, as: digest)
            try storage.setTag("dev", of: "library/shop", to: digest)
            return digest
        }
        let (old, new) = (try add("one"), try add("two"))
        #expect(storage.digest(of: "library/shop", tag: "dev") == new)
        #expect(try [old, new].map { try String(contentsOf: storage.file(of: $0), encoding: .utf8) } == ["one", "two"])
    }
}
