import Foundation
import Testing

@testable import MachineCore
@testable import MachineModel

@Suite struct LibvirtDaemonsTests {
    /// Debian has one daemon, Fedora one for each driver.
    @Test func `advice names the services that the distribution has`() {
        let drivers = ["virtqemud", "virtnetworkd"]
        #expect(LibvirtDaemons.one.start(drivers) == "sudo systemctl start libvirtd")
        #expect(LibvirtDaemons.several.start(drivers) == "sudo systemctl start virtqemud.socket virtnetworkd.socket")
        #expect(LibvirtDaemons.one.restart("virtlxcd") == "sudo systemctl restart libvirtd")
        #expect(LibvirtDaemons.several.restart("virtlxcd") == "sudo systemctl restart virtlxcd.socket virtlxcd.service")
    }

    @Test(arguments: [("virtqemud.socket", LibvirtDaemons.several), ("libvirtd.socket", .one)])
    func `the enabled daemon decides when both forms are installed`(enabled: String, expected: LibvirtDaemons) throws {
        let root = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: root) }
        let units = ["libvirtd.service", "virtqemud.service"].map { "usr/lib/systemd/system/\($0)" }
        for file in (units + ["etc/systemd/system/sockets.target.wants/\(enabled)"]).map({ root.appending(path: $0) }) {
            try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            try Data().write(to: file)
        }
        #expect(LibvirtDaemons(root: root) == expected)
    }
}
