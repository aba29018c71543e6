import Foundation
import Testing

@testable import SwarmNodeRuntime

final class StateDirectoryTests {
    private let root = URL.temporaryDirectory.appending(path: "state-\(UUID().uuidString)").path
    private var own: String { root + "/swarmd" }
    private var engines: String { root + "/docker/swarm" }

    deinit { try? FileManager.default.removeItem(atPath: root) }

    private func opened(dataRoot: String? = "/docker") async throws -> StateDirectory {
        let directory = StateDirectory(own) { [root] in dataRoot.map { root + $0 } }
        try await directory.open()
        return directory
    }

    private func write(_ text: String, to path: String) throws {
        try FileManager.default.createDirectory(
            at: URL(filePath: path).deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: URL(filePath: path))
    }

    private func text(_ path: String) -> String? { try? String(contentsOfFile: path, encoding: .utf8) }

    @Test func `the state of a former release moves, and replaces an interrupted copy`() async throws {
        try write("member", to: own + "/membership.json")
        try write("key", to: own + "/certificates/swarm-node.key")
        try write("partial", to: engines + "/etcd/db")
        try FileManager.default.createSymbolicLink(atPath: engines + "/certificates", withDestinationPath: own + "/certificates")
        _ = try await opened()
        #expect(
            try FileManager.default.contentsOfDirectory(atPath: engines).sorted() == ["certificates", "lock", "membership.json"])
        #expect(text(engines + "/certificates/swarm-node.key") == "key")
        #expect(text(own + "/membership.json") == "member")
        #expect(try FileManager.default.contentsOfDirectory(atPath: root).sorted() == ["docker", "swarmd"])
    }

    @Test(arguments: [true, false])
    func `the moved state stays if its link is missing`(isEmptyFolder: Bool) async throws {
        try write("member", to: engines + "/membership.json")
        if isEmptyFolder { try write("", to: own + "/lock") }
        _ = try await opened()
        #expect(text(own + "/membership.json") == "member")
    }

    @Test(arguments: [true, false])
    func `the path that people archive has the state until this release runs, and then does not exist`(isMoved: Bool) async throws
    {
        try write("member", to: own + "/membership.json")
        if isMoved { _ = try await opened() }
        let link = StateLink(for: own)
        // The second start follows a crash of the first.
        for _ in 1...2 { try await StateDirectory(link.take()) { [root] in root + "/docker" }.open() }
        #expect(text(own + "/membership.json") == "member")
        try link.finish()
        #expect((try? FileManager.default.attributesOfItem(atPath: own)) == nil)
        #expect(text(link.path + "/membership.json") == "member" && text(engines + "/membership.json") == "member")
    }

    @Test func `a deleted folder is noticed, and changes of its files are not`() async throws {
        let directory = try await opened()
        try write("member", to: own + "/membership.json")
        #expect(await !directory.isReplaced)
        try FileManager.default.removeItem(atPath: engines)
        #expect(await directory.isReplaced)
        try write("", to: engines + "/lock")
        #expect(await directory.isReplaced)
        try await directory.open()
        #expect(await !directory.isReplaced)
    }

    @Test func `the link follows the engine's folder, and stays while that is unknown`() async throws {
        for (dataRoot, expected) in [("/docker", engines), (nil, engines), ("/data", root + "/data/swarm")] as [(String?, String)]
        {
            _ = try await opened(dataRoot: dataRoot)
            #expect(try FileManager.default.destinationOfSymbolicLink(atPath: own) == expected)
        }
    }
}
