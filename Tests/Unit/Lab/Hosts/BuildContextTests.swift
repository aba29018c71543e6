import Foundation
import LabFakes
import LabFile
import Testing

@testable import LabHosts

/// The files of a build that go to another computer.
@Suite final class BuildContextTests {
    private let folder = TestFolder.path()
    private static let files = ["app.py", "id.key", "keys/a", "keys/public", "src/deep/b.key", "src/deep/c.py"]

    deinit { try? FileManager.default.removeItem(at: folder) }

    /// Returns those of ``files`` that stay here.
    private func kept(by ignoreFiles: [String: String], needed: [String] = []) throws -> [String] {
        for name in Self.files + ignoreFiles.keys {
            let file = folder.appending(path: name)
            try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            try Data((ignoreFiles[name] ?? "").utf8).write(to: file)
        }
        let context = BuildContext(folder, dockerfile: folder.appending(path: "Dockerfile"))
        let needed = needed.map { folder.appending(path: $0) }
        let sent = try LabFolder(folder, needed: needed, contexts: [context], home: URL(filePath: "/nonexistent")).files
        return Self.files.filter { !sent.contains($0) }
    }

    @Test(arguments: [
        ("*.key", ["id.key"]),
        ("**/*.key", ["id.key", "src/deep/b.key"]),
        ("**.key", ["id.key", "src/deep/b.key"]),
        ("\u{FEFF}/keys/\r\n# app.py\r\n  ./src/../id.ke?  ", ["id.key", "keys/a", "keys/public"]),
        ("keys\n!keys/public", ["keys/a"]),
        ("!keys/public\nkeys/**", ["keys/a", "keys/public"]),
        ("*\n!src/*/[a-c].py\n! app.py", ["id.key", "keys/a", "keys/public", "src/deep/b.key"]),
    ])
    func `files that a dockerignore excludes stay on this computer`(text: String, excluded: [String]) throws {
        #expect(try kept(by: [".dockerignore": text]) == excluded)
    }

    @Test func `the ignore file of a Dockerfile takes precedence`() throws {
        #expect(try kept(by: [".dockerignore": "src", "Dockerfile.dockerignore": "id.key"]) == ["id.key"])
    }

    @Test func `an excluded file goes if the stack needs it`() throws {
        #expect(try kept(by: [".dockerignore": "keys"], needed: ["keys/a"]) == ["keys/public"])
    }
}
