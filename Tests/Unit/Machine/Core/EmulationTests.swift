import Foundation
import Libvirt
import Testing

@testable import MachineCore
@testable import MachineModel

@Suite struct EmulationTests {
    private func kernelParameters(hardwareAcceleration: Bool) throws -> String {
        let domain = DomainXML(
            name: "n1", uuid: "u", memoryMiB: 512, cpus: 1, hardwareAcceleration: hardwareAcceleration,
            base: DiskPool.BaseImage(disk: "/p/base.qcow2", kernel: "/p/k", initrd: "/p/i", commandLine: "root=/dev/vda"),
            disk: "/p/n1.qcow2", mac: "52:54:00:00:00:02", store: "/s")
        return try #require(XMLReader(domain.text)?.text(at: "/domain/os/cmdline"))
    }

    @Test func `only emulated machines start containers with crun`() throws {
        #expect(try kernelParameters(hardwareAcceleration: true) == "root=/dev/vda")
        let words = try kernelParameters(hardwareAcceleration: false).split(separator: "\"").map(String.init)
        let options = try #require(words.first { $0.hasPrefix("systemd.setenv=DOCKER_OPTS=") })
        #expect(options.contains("--default-runtime=crun"))
    }

    @Test func `KVM is tested again a day after it did not work`() {
        let start = Date(timeIntervalSince1970: 0)
        let (hour, week) = (start + 3600, start + 7 * 24 * 3600)
        var verdict = AccelerationCheck.Verdict(circumstances: "this host", works: false, reason: "it hangs", date: start)
        #expect(verdict.isValid(for: "this host", now: hour) && !verdict.isValid(for: "this host", now: week))
        verdict.works = true
        #expect(verdict.isValid(for: "this host", now: week) && !verdict.isValid(for: "another kernel", now: hour))
    }

    @Test func `an engine with options keeps those of its unit`() throws {
        var options = EngineOptions()
        options.storageDriver = "vfs"
        let unit = try #require(EngineConfiguration(provider: "kvm", options: options, mirror: nil).localDropIn)
        #expect(unit.contains("\nExecStart=dockerd $DOCKER_OPTS "), "\(unit)")
    }
}
