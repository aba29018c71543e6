import Foundation
import LabFakes
import Processes
import Testing

@testable import LabHosts

/// The copy of a folder on a host, in which machines write, too.
@Suite final class CopyTests {
    private let root: URL = TestFolder.path()
    private let copy = "host/uploads/lab"

    init() async throws {
        try FileManager.default.createDirectory(at: root, withIntermediateDirectories: true)
        try await sh("mkdir -p here/out && echo 1 >here/lab.yaml && echo 1 >'here/out/a b' && ln -s lab.yaml here/link")
        try await send()
    }

    deinit { try? FileManager.default.removeItem(at: root) }

    @discardableResult
    private func sh(_ script: String, _ arguments: String...) async throws -> [String] {
        try await Command("sh", ["-ec", "cd \"$0\"; \(script)", root.path] + arguments).output().split(separator: "\n").map(
            String.init)
    }

    /// Returns the names of the files that had to make way.
    @discardableResult
    private func send(as name: String = "lab") async throws -> [String] {
        let script = ShellScript(PackageResources.copy_sh).text(with: [root.path + "/host/uploads", name, "digest", "."])
        return try await sh(#"tar -C here -czf - . | sh -c "$1""#, script).map { URL(filePath: $0).lastPathComponent }
    }

    private func files() async throws -> [String] { try await sh("cd \(copy); grep -R '' . | LC_ALL=C sort") }

    @Test func `files of this computer are replaced and removed`() async throws {
        try await sh("echo 2 >here/lab.yaml; rm 'here/out/a b' here/link; mkdir here/link; echo 2 >here/link/new")
        #expect(try await send() == [])
        #expect(try await files() == ["./lab.yaml:2", "./link/new:2"])
    }

    @Test func `a command that needs other files leaves those of earlier ones`() async throws {
        let script = ShellScript(PackageResources.copy_sh).text(with: [
            root.path + "/host/uploads", "lab", "other", "new", "link",
        ])
        try await sh(#"echo 2 >here/new; tar -C here -czf - new | sh -c "$1""#, script)
        #expect(try await files() == ["./lab.yaml:1", "./new:2", "./out/a b:1"])
        try await sh("rm -r here/out here/link")
        try await send()
        #expect(try await files() == ["./lab.yaml:1", "./new:2"])
    }

    @Test func `what a machine has written stays`() async throws {
        try await sh("echo machine | tee \(copy)/out/result '\(copy)/out/a b'; echo 2 >here/lab.yaml")
        #expect(try await send() == [])
        try await sh("rm -r here/out")
        #expect(try await send() == [])
        #expect(try await files() == ["./lab.yaml:2", "./link:2", "./out/a b:machine", "./out/result:machine"])
    }

    @Test func `a machine can keep a file open that has not changed`() async throws {
        try await sh("ln '\(copy)/out/a b' open; chmod +x here/lab.yaml")
        try await send()
        try await sh("echo later >open; test -x \(copy)/lab.yaml")
        #expect(try await files().last == "./out/a b:later")
    }

    @Test func `a file that has changed on both sides is kept each time`() async throws {
        for round in 1...2 {
            try await sh("echo machine\(round) >'\(copy)/out/a b'; echo here\(round) >'here/out/a b'")
            #expect(try await send() == ["a b.host-\(round)"])
        }
        #expect(try await files().suffix(3) == ["./out/a b.host-1:machine1", "./out/a b.host-2:machine2", "./out/a b:here2"])
    }

    @Test func `a link that a machine has made does not lead out of the copy`() async throws {
        try await sh("mkdir private; echo 1 >'private/a b'; rm -r \(copy)/out; ln -s \"$PWD/private\" \(copy)/out")
        try await sh("rm 'here/out/a b'; echo 2 >here/out/new")
        #expect(try await send() == ["out.host-1"])
        #expect(try await sh("ls private; cat \(copy)/out/new") == ["a b", "2"])
    }

    @Test func `an unused copy loses only what was sent`() async throws {
        try await sh("echo machine >\(copy)/out/result; touch -d '2 days ago' \(copy).sum")
        try await send(as: "other")
        #expect(try await files() == ["./out/result:machine"])
    }

    @Test func `the user's own files beside the copies stay`() async throws {
        try await sh("cd host/uploads; mkdir go; touch -d '2 days ago' go.sum")
        try await send(as: "other")
        try await sh("test -f host/uploads/go.sum; test -d host/uploads/go")
    }

    @Test func `a copy of a former release keeps its files`() async throws {
        try await sh("rm -r host/uploads/.sent; echo machine >\(copy)/out/result")
        #expect(try await send() == [])
        #expect(try await files() == ["./lab.yaml:1", "./link:1", "./out/a b:1", "./out/result:machine"])
    }

    @Test func `a broken archive changes nothing`() async throws {
        let before = try await files()
        let script = ShellScript(PackageResources.copy_sh).text(with: [root.path + "/host/uploads", "lab", "other", "."])
        await #expect(throws: CommandError.self) { try await self.sh(#"tar -C here -czf - . | head -c 60 | sh -c "$1""#, script) }
        #expect(try await files() == before)
    }
}
