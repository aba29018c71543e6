import Foundation
import Testing

@testable import MachineCore
@testable import MachineModel

/// The paths, sizes and versions with which users describe their servers.
@Suite struct ServerSettingsTests {
    @Test(arguments: [
        ("a:~", "a:/home/docker"), ("a:${HOME}/b", "a:/home/docker/b"), ("a:~docker/b:ro", "a:/home/docker/b:ro"),
        ("a:/b:rw", "a:/b"), ("/a:ro", "/a:ro"), ("a:/b/~", "a:/b/~"),
    ])
    func `paths are read as in Vagrant and Compose`(typed: String, meant: String) throws {
        #expect(try PathPair(typed).description == meant)
    }

    @Test func `folders of former releases stay writable`() throws {
        let stored = Data(#"{"GuestPath":"/b","HostPath":"/a"}"#.utf8)
        let folder = try JSONDecoder().decode(PathPair.self, from: stored)
        #expect(try folder == PathPair("/a:/b") && !folder.isReadOnly)
        #expect(try JSONDecoder().decode(PathPair.self, from: JSONEncoder().encode(PathPair("/a:/b:ro"))).isReadOnly)
    }

    @Test(arguments: [
        ("cd /data", true), ("cp '/data/a b' .", true), ("ls /database", false), ("ls /var/data", false), ("ls ./data", false),
    ])
    func `only a whole path names a shared folder`(script: String, isNamed: Bool) throws {
        #expect(try PathPair(".:/data").isNamed(in: script) == isNamed)
    }

    @Test(arguments: [
        ("768", 768), ("1.5G", 1536), ("2Gi", 2048), ("512 MiB", 512), ("0.5t", 524_288), ("1.5", nil), ("2i", nil),
    ])
    func `sizes have the units of Multipass and Kubernetes`(text: String, megabytes: Int?) {
        #expect(Int(megabytes: text) == megabytes)
    }

    @Test(arguments: ["20.10", "27", "28", "29"])
    func `each version that is downloaded has an archive`(number: String) throws {
        switch try EngineSource(number).origin {
        case .debian(_, let version), .release(let version):
            #expect(EngineRelease(version, environment: [:])?.url.hasSuffix("/docker-\(version).tgz") == true)
        default: Issue.record("\(number) is not downloaded")
        }
    }

    @Test func `a recorded digest is used, and a missing one is not made up`() {
        let processor = Architecture.host.rawValue
        let table = "1 other aa u\n1 \(processor) bb u\n2 \(processor) - u\n"
        #expect(["1", "2"].map { EngineRelease($0, table: table, environment: [:])?.sha256 } == ["bb", nil])
    }

    @Test(arguments: [("", "/pool"), ("<label>system_u:object_r:virt_image_t:s0</label>", "/var/log/libvirt/qemu")])
    func `the console's log is where virtlogd may write`(label: String, folder: String) {
        let pool = "<pool><target><path>/pool</path><permissions>\(label)</permissions></target></pool>"
        #expect(DiskPool.consoleLog(of: "n1", inPool: pool) == "\(folder)/n1.console")
    }
}
