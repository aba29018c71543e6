import Foundation
import LabFakes
import Testing

@testable import LabFile
@testable import LabHosts

struct HostTests {
    @Test(
        arguments: [
            ("big1", ["big1"]), ("trainer@big1", ["trainer@big1"]),
            ("big1.example.org:2222", ["-p", "2222", "big1.example.org"]),
            ("ssh://trainer@big1/", ["trainer@big1"]), ("[fd00::1]:22", ["-p", "22", "fd00::1"]), ("fd00::1", ["fd00::1"]),
        ])
    func `hosts are written as for ssh`(text: String, arguments: [String]) throws {
        let host = try #require(RemoteHost(text))
        #expect(host.destination == arguments)
        #expect(RemoteHost(host.description) == host)
    }

    @Test(arguments: ["", "-oProxyCommand=x", "a b", "big1;reboot", "a@-b", "big1:0", "big1:99999", "$(id)", "user@", "a\nb"])
    func `other texts are no hosts`(text: String) { #expect(RemoteHost(text) == nil) }

    @Test func `settings keep everything but the list of hosts`() throws {
        let folder = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: folder) }
        let settings = try #require(HostSettings(environment: ["XDG_CONFIG_HOME": folder.path]))
        #expect(try settings.hosts().isEmpty)
        let (one, two) = (try #require(RemoteHost("trainer@big1")), try #require(RemoteHost("[fd00::1]:22")))
        try settings.save([one])
        #expect(try settings.hosts() == [one])
        try Data("# mine\nhosts: [trainer@big1,\n  big2]\nother: 1\n".utf8).write(to: settings.file)
        #expect(try settings.hosts().map(\.description) == ["trainer@big1", "big2"])
        try settings.save([one, two])
        #expect(try settings.hosts() == [one, two])
        let text = try String(contentsOf: settings.file, encoding: .utf8)
        #expect(text.hasPrefix("# mine\nother: 1\n"))
        try Data("hosts: ['-x']\n".utf8).write(to: settings.file)
        #expect(throws: LabError.self) { try settings.hosts() }
    }

    @Test func `a report tells how much room a host has`() throws {
        let host = try #require(RemoteHost("big1"))
        let small = try #require(HostReport("0.1.0 4096 8192 4 0.50", of: host))
        let busy = try #require(HostReport("0.1.0 60000 64000 4 3.90", of: host))
        let large = try #require(HostReport("- 60000 64000 16 1.00", of: host))
        #expect(small.version == "0.1.0" && large.version == nil)
        #expect(busy.room < small.room && small.room < large.room)
        #expect(HostReport("Welcome to big1!", of: host) == nil)
    }

    @Test func `only needed files go to a host, and never a whole home`() throws {
        let folder = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: folder) }
        try FileManager.default.createDirectory(at: folder.appending(path: "conf/.git"), withIntermediateDirectories: true)
        for name in ["lab.yaml", "notes.txt", "conf/a.conf", "conf/.git/config", ".env"] {
            try Data(name.utf8).write(to: folder.appending(path: name))
        }
        func sent(_ names: String..., home: URL = URL(filePath: "/home/anna")) throws -> LabFolder {
            try LabFolder(folder, needed: names.map { folder.appending(path: $0) }, home: home)
        }
        #expect(try sent("lab.yaml", "conf", "gone", "../outside").files == ["conf", "conf/a.conf", "lab.yaml"])
        #expect(try sent("notes.txt", home: folder).files == ["notes.txt"])
        #expect(throws: (any Error).self) { try sent(".", home: folder) }
        let before = try sent(".").digest
        #expect(try sent(".").digest == before)
        try Data("longer than before".utf8).write(to: folder.appending(path: "notes.txt"))
        #expect(try sent(".").digest != before)
    }

    @Test func `the place of a lab is remembered until it is gone`() async throws {
        let folder = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: folder) }
        let (places, host) = (LabPlaces(root: folder), try #require(RemoteHost("trainer@big1")))
        #expect(places.host(of: "shop") == nil)
        try await places.set(host, of: "shop")
        try await places.set(host, of: "job7/shop")
        #expect(LabPlaces(root: folder).host(of: "shop") == host)
        try await places.set(nil, of: "shop")
        #expect(places.host(of: "shop") == nil && places.host(of: "job7/shop") == host)
    }
}
