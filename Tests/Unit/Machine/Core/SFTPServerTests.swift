import Foundation
import NIOCore
import SeededRandom
import Testing

@testable import MachineCore
@testable import MachineFolders
@testable import MachineHost
@testable import MachineModel

/// Requests that sshfs never sends, but root in a machine can.
@Suite struct SFTPServerTests {
    private let temporary: TemporaryFolder
    private var server: SFTPServer
    private var shared: URL { temporary.url.appending(path: "shared") }
    private var secret: URL { temporary.url.appending(path: "secret") }

    init() throws {
        temporary = try TemporaryFolder()
        server = SFTPServer(ConfinedFolder(path: temporary.url.resolvingSymlinksInPath().path + "/shared"))
        try FileManager.default.createDirectory(at: shared, withIntermediateDirectories: true)
        try Data("secret".utf8).writePrivately(to: secret)
        try Data("public".utf8).write(to: shared.appending(path: "file"))
        try FileManager.default.createSymbolicLink(at: shared.appending(path: "link"), withDestinationURL: secret)
        try FileManager.default.createSymbolicLink(at: shared.appending(path: "up"), withDestinationURL: temporary.url)
    }

    /// Returns true if the server grants a request.
    private func grants(_ kind: SFTPPacket.Kind, _ strings: String..., numbers: [UInt32] = []) throws -> Bool {
        var request = SFTPPacket()
        request.bytes.writeMultipleIntegers(kind.rawValue, UInt32(7))
        for string in strings { request.write(string: string.utf8) }
        for number in numbers { request.bytes.writeInteger(number) }
        var response = try #require(server.respond(to: request.bytes))
        let header = response.readMultipleIntegers(as: (UInt8, UInt32, UInt32).self)
        let (code, id, first) = try #require(header)
        #expect(id == 7)
        return code != SFTPPacket.Kind.status.rawValue || first == 0
    }

    @Test func `files in the folder can be used`() throws {
        #expect(try grants(.open, "/file", numbers: [3, 0]))
        #expect(try grants(.setstat, "/file", numbers: [4, 0o4750]))
        #expect(try temporary.mode("shared/file") == 0o750)
        #expect(try !grants(.extended, "hardlink@openssh.com", "file", "second"))
        #expect(try grants(.rename, "file", "third"))
        #expect(try grants(.remove, "third"))
    }

    @Test mutating func `no request changes a read-only folder`() throws {
        server = SFTPServer(ConfinedFolder(path: shared.resolvingSymlinksInPath().path), isReadOnly: true)
        #expect(try [grants(.open, "file", numbers: [1, 0]), grants(.opendir, "/")] == [true, true])
        for flags: UInt32 in [2, 3, 1 | 4, 1 | 8, 1 | 16] { #expect(try !grants(.open, "file", numbers: [flags, 0])) }
        #expect(try !grants(.setstat, "file", numbers: [4, 0o777]))
        #expect(try !grants(.remove, "file"))
        #expect(try !grants(.mkdir, "new", numbers: [0]))
        #expect(try !grants(.symlink, "file", "new"))
        #expect(try !grants(.rename, "file", "new"))
        #expect(try !grants(.extended, "posix-rename@openssh.com", "file", "new"))
    }

    @Test(arguments: ["../secret", "/../secret", "file/../../secret", "up/secret", "link", "secret\0", "..", "up/"])
    func `no request reaches a file outside`(_ path: String) throws {
        #expect(try !grants(.open, path, numbers: [1, 0]))
        #expect(try !grants(.open, path, numbers: [2 | 8 | 16, 0]))
        #expect(try !grants(.opendir, path))
        #expect(try !grants(.setstat, path, numbers: [1, 0, 0]))
        // These may act on a link itself.
        _ = try grants(.setstat, path, numbers: [4, 0o777])
        _ = try grants(.extended, "hardlink@openssh.com", path, "copy")
        #expect(try !grants(.open, "copy", numbers: [1, 0]))
        _ = try grants(.rename, "file", path)
        _ = try grants(.remove, path)
        #expect(try String(contentsOf: secret, encoding: .utf8) == "secret")
        #expect(try temporary.mode("secret") == 0o600 && temporary.mode("") != 0o777)
    }

    @Test func `a link in place of the folder leads nowhere`() throws {
        #expect(try !grants(.rename, "/", "moved"))
        try FileManager.default.removeItem(at: shared)
        try FileManager.default.createSymbolicLink(at: shared, withDestinationURL: temporary.url)
        #expect(try !grants(.open, "secret", numbers: [1, 0]))
    }

    @Test func `pipes and the server's own descriptors are refused`() throws {
        mkfifo(shared.appending(path: "pipe").path, 0o600)
        #expect(try !grants(.open, "pipe", numbers: [1, 0]))
        #expect(try !grants(.fstat, "1"))
        #expect(try !grants(.close, "2"))
    }

    @Test func `random bytes get an answer`() {
        var random = SeededRandom(seed: 1)
        for _ in 0..<5000 {
            let body = (0..<Int.random(in: 4..<40, using: &random)).map { _ in
                [0, 0, 0, 0, 1, 4, 0x61, 255].randomElement(using: &random) ?? 0
            }
            let bytes: [UInt8] = [.random(in: 0...21, using: &random)] + body.map(UInt8.init)
            #expect(server.respond(to: ByteBuffer(bytes: bytes)) != nil)
        }
    }
}
