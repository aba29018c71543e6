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
        #expect(LibvirtDaemons.several.restart("virtlxcd") == "sudo systemctl restart virtlxcd.socket")
    }
}
