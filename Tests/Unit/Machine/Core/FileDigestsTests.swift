import Foundation
import MachineHost
import Testing

@Suite struct FileDigestsTests {
    @Test func `a digest is computed again after any change`() async throws {
        let folder = try TemporaryFolder()
        let (digests, file) = (FileDigests(cache: folder.url), folder.url.appending(path: "program"))
        func digest(_ computed: String, context: String = "recipe") -> String {
            digests.digest(of: file, context: context, now: .distantFuture) { computed }
        }
        try Data("one".utf8).write(to: file)
        #expect([digest("a"), digest("b"), digest("c", context: "other"), digest("d")] == ["a", "a", "c", "d"])
        // The same size and time of modification, as after `cp --preserve`.
        let modified = try FileManager.default.attributesOfItem(atPath: file.path)[.modificationDate]
        try await Task.sleep(for: .milliseconds(50))
        try Data("two".utf8).write(to: file)
        try FileManager.default.setAttributes([.modificationDate: try #require(modified)], ofItemAtPath: file.path)
        #expect(digest("e") == "e")
    }

    @Test func `the digest of a folder follows its files`() throws {
        let folder = try TemporaryFolder()
        let (digests, files) = (FileDigests(cache: folder.url), ["a", "b"].map { folder.url.appending(path: $0) })
        for file in files { try Data().write(to: file) }
        func digest(_ computed: String, of count: Int) -> String {
            digests.digest(of: folder.url, files: Array(files.prefix(count)), now: .distantFuture) { computed }
        }
        #expect([digest("a", of: 1), digest("b", of: 2), digest("c", of: 2)] == ["a", "b", "b"])
        try Data("changed".utf8).write(to: files[1])
        #expect(digest("d", of: 2) == "d")
    }

    @Test func `the digest of a file that has just changed is not kept`() throws {
        let folder = try TemporaryFolder()
        let (digests, file, now) = (FileDigests(cache: folder.url), folder.url.appending(path: "program"), Date())
        try Data("one".utf8).write(to: file)
        #expect(["a", "b"].map { text in digests.digest(of: file, context: "", now: now) { text } } == ["a", "b"])
    }
}
