import Foundation
import IPAddresses
import Libvirt
import Processes
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

/// The swarmd disk in a machine's domain XML, and its effect on the template's digest.
@Suite struct SwarmdDomainTests {
    private let base = DiskPool.BaseImage(disk: "/p/base.qcow2", kernel: "/p/k", initrd: "/p/i", commandLine: "root=/dev/vda")
    private let disk = SwarmdVolume(digest: "0123456789ab", path: "/p/base-swarmd-0123456789ab.img")

    private func domain(_ swarmd: SwarmdVolume?) -> DomainXML {
        DomainXML(
            name: "n1", uuid: "u", memoryMiB: 512, cpus: 1, hardwareAcceleration: true, base: base, disk: "/p/n1.qcow2",
            swarmd: swarmd, network: "swarmlab", mac: "52:54:00:00:00:02", store: "/s")
    }

    @Test func `the swarmd disk is read-only and the guest waits for it`() throws {
        let text = domain(disk).text
        // The first guest images know only the second name.
        let parameters = "machine.swarmd=swarmd-0123456789ab machine.injected=swarmd-0123456789ab"
        #expect(text.contains("<cmdline>root=/dev/vda \(parameters)</cmdline>"), "\(text)")
        let device = try #require(text.components(separatedBy: "<disk ").last?.components(separatedBy: "</disk>").first)
        for part in [
            "<source file='/p/base-swarmd-0123456789ab.img'/>", "<target dev='vdb' bus='virtio'/>", "<readonly/>",
            "<shareable/>", "<serial>swarmd-0123456789ab</serial>", "snapshot='no'", "type='raw'",
        ] { #expect(device.contains(part), "no \(part) in \(device)") }
        // Disk layers are found by the first disk, so the machine's own disk must come first.
        #expect(DomainXML.diskPath(in: text) == "/p/n1.qcow2")
    }

    @Test func `without swarmd the domain has no second disk`() {
        let text = domain(nil).text
        #expect(text.contains("<cmdline>root=/dev/vda</cmdline>"), "\(text)")
        #expect(!text.contains("vdb") && !text.contains("swarmd"))
        #expect(DomainXML.swarmdDisks(in: text).isEmpty)
    }

    /// QEMU before 8.0 emulates `cmpxchg16b` incorrectly, but Swift's runtime requires it.
    @Test func `machines with swarmd emulate cmpxchg16b, whatever their kernel is told`() {
        for (swarmd, isThere) in [(nil, false), (disk, true)] as [(SwarmdVolume?, Bool)] {
            var domain = domain(swarmd)
            domain.hardwareAcceleration = false
            #expect(domain.text.contains("<cpu mode='maximum'"))
            #expect(domain.text.contains("<feature policy='disable' name='cx16'/>") == !isThere)
        }
    }

    @Test func `swarmd disks are found in a domain XML`() throws {
        let odd = SwarmdVolume(digest: "ffffffffffff", path: "/p/it's <here> & there.img")
        // As libvirt formats it, with a second disk that was attached later.
        let text = domain(disk).text.replacingOccurrences(
            of: "<serial>swarmd-0123456789ab</serial>",
            with: "<serial>swarmd-0123456789ab</serial>\n<alias name='virtio-disk1'/>"
        ).replacingOccurrences(of: "</devices>", with: odd.device(target: "vdc") + "\n</devices>")
        let found = DomainXML.swarmdDisks(in: text)
        #expect(found.map(\.serial) == ["swarmd-0123456789ab", "swarmd-ffffffffffff"])
        #expect(found.map(\.path) == [disk.path, odd.path])
        #expect(found.map(\.target) == ["vdb", "vdc"])
    }

    @Test func `a domain XML can get another disk`() throws {
        // libvirt records the files below a disk while the domain is running.
        let running = domain(disk).text.replacingOccurrences(
            of: "<source file='/p/n1.qcow2'/>",
            with: "<source file='/p/n1.qcow2' index='1'/><backingStore type='file'><source file='/p/base.qcow2'/></backingStore>")
        let path = "/p/it's <new> & there.qcow2"
        let changed = DomainXML.replacingDisk(in: running, with: path)
        #expect(DomainXML.diskPath(in: changed) == path)
        #expect(!changed.contains("/p/n1.qcow2") && !changed.contains("/p/base.qcow2"), "\(changed)")
        #expect(DomainXML.swarmdDisks(in: changed) == DomainXML.swarmdDisks(in: running))
        let reader = try #require(XMLReader(changed))
        #expect(reader.text(at: "/domain/name") == "n1")
        #expect(reader.text(at: "/domain/metadata/*/@store") == "/s")
    }

    @Test func `a fork is restored without the memory file of its template`() {
        var fork = domain(disk)
        fork.memory = .init(path: "/p/a,b/template.ram", isWritten: false)
        let arguments = XMLReader(DomainXML.withoutMemoryFile(fork.text))?.texts(at: "//*[local-name()='arg']/@value")
        // The saved pages belong to the block with this name.
        #expect(arguments == ["-object", "memory-backend-ram,id=ram0,size=512M", "-machine", "memory-backend=ram0"])
    }

    @Test(arguments: ["switch-swarmd", "inject"])
    func `machines of every release can change to another swarmd`(_ program: String) async throws {
        let folder = try TemporaryFolder()
        var shell = Command("sh", ["-es"])
        shell.directory = folder.url
        shell.input = Data(
            """
            echo 'echo "$0 $1"' >\(program)
            chmod 755 \(program)
            \(LibvirtDriver.switching(to: "swarmd-0123456789ab").replacing("/usr/lib/swarmlab", with: "."))
            """.utf8)
        #expect(try await shell.run().text == "./\(program) swarmd-0123456789ab\n")
    }

    @Test func `each version of swarmd has its own template`() throws {
        let folder = try TemporaryFolder()
        for (name, text) in [("disk.qcow2", ""), ("vmlinuz", ""), ("initrd.img", ""), ("cmdline", "root=/dev/vda")] {
            try Data(text.utf8).write(to: folder.url.appending(path: name))
        }
        let image = try GuestImage(digest: "0123456789ab", folder: folder.url)
        func recipe(_ swarmd: SwarmdVolume?) -> TemplateRecipe {
            TemplateRecipe(
                image: image, base: base, memoryMiB: 512, cpus: 1, hardwareAcceleration: false, swarmd: swarmd,
                hypervisor: "q", mayShareMemory: true)
        }
        let other = SwarmdVolume(digest: "ba9876543210", path: "/p/base-swarmd-ba9876543210.img")
        let digests = [recipe(nil), recipe(disk), recipe(other)].map(\.digest)
        #expect(Set(digests).count == 3)
        #expect(recipe(disk).digest == digests[1])
    }

    @Test func `configurations without an orchestrator can be read`() throws {
        let old = #"{"IPAddress":"","MachineName":"n1","SSHUser":"docker","SSHPort":22,"SSHKeyPath":"","StorePath":""}"#
        let read = try JSONDecoder().decode(DriverConfiguration.self, from: Data(old.utf8))
        #expect(read.orchestrator == nil && read.swarmdDigest == nil)
        var new = read
        new.orchestrator = .swarmd
        new.swarmdDigest = "0123456789ab"
        let text = String(decoding: try JSONEncoder().encode(new), as: UTF8.self)
        #expect(text.contains(#""Orchestrator":"swarmd""#) && text.contains(#""SwarmdDigest":"0123456789ab""#), "\(text)")
        #expect(try JSONDecoder().decode(DriverConfiguration.self, from: Data(text.utf8)) == new)
    }
}
