import Checkout
import Foundation
import Libvirt
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

/// Firewalls, limits and processors of hosts. `make test-host` applies the remedies.
@Suite struct HostObstacleTests {
    @Test(arguments: [HostFirewall(hasUFW: true), HostFirewall(hasFirewalld: true), HostFirewall()])
    func `a firewall's remedy opens all ports of the registry`(firewall: HostFirewall) throws {
        let remedy = try #require(firewall.finding(for: .registry, registryPort: 5000).remedy)
        for port in [5000] + ImageOrder.allCases.map(\.port) { #expect(remedy.contains("\(port)")) }
    }

    @Test func `Docker is only blamed for packets that pass through this computer`() {
        let firewall = HostFirewall(hasDocker: true)
        let blamed = HostFirewall.Path.allCases.filter { firewall.finding(for: $0, registryPort: 1).text.contains("Docker") }
        #expect(blamed == [.peers, .internet])
    }

    @Test(arguments: [1, 21, 90, 600])
    func `the limit of inotify instances grows with the machines`(machines: Int) throws {
        var kernel = HostKernel(missingModules: [], inotifyLimit: 128, machines: machines)
        #expect(kernel.limitFinding?.verdict == (machines == 1 ? .warning : .bad))
        kernel.inotifyLimit = try #require(kernel.wantedLimit)
        #expect(kernel.inotifyLimit > 17 * machines && kernel.limitFinding == nil)
    }

    @Test func `a check that hangs ends nevertheless`() async {
        let check = Doctor.Check("libvirt", seconds: 1) { (try? await blocking { sleep(20) }).map { _ in [] } ?? [] }
        #expect(await check.findings() == nil)
    }

    @Test func `a light machine of a former release gets the present first program`() throws {
        let present = ContainerXML(
            name: "n1", uuid: "u", memoryMiB: 512, cpus: 1, image: "/i", files: "/f", network: "n", mac: "m", store: "/s")
        #expect(ContainerXML.updatingInitialization(in: present.text) == nil)
        let former = present.text.replacing(XMLText.escape(ContainerFolder.initialization), with: "exec container-init")
        let updated = try #require(ContainerXML.updatingInitialization(in: former).flatMap(XMLReader.init))
        #expect(updated.texts(at: "/domain/os/initarg") == ["-c", ContainerFolder.initialization])
        #expect(updated.text(at: "/domain/devices/filesystem/source/@dir") == "/i")
    }

    /// The computer `arm64` of `make test-host` starts the domain of this file.
    @Test func `the recorded domain for ARM is the present one`() throws {
        let domain = DomainXML(
            name: "n1", uuid: "6f1c1a52-6d0e-4a43-9b0f-0c3f0d9d1a11", memoryMiB: 256, cpus: 1, hardwareAcceleration: false,
            architecture: .arm,
            base: .init(
                disk: "-", kernel: "/var/lib/libvirt/images/kernel", initrd: "/var/lib/libvirt/images/initrd",
                commandLine: "quiet"),
            disk: "/var/lib/libvirt/images/n1.qcow2", mac: "52:54:00:00:00:02", store: "/s")
        let text = domain.text.replacing(/<tb-cache unit='MiB'>\d+/, with: "<tb-cache unit='MiB'>16") + "\n"
        let file = Checkout.file("Tests/EndToEnd/HostSetup/support/arm64.xml")
        if ProcessInfo.processInfo.environment["UPDATE_GOLDEN"] == "1" { try Data(text.utf8).write(to: file) }
        #expect(try String(contentsOf: file, encoding: .utf8) == text, "UPDATE_GOLDEN=1 writes the file anew")
    }
}
