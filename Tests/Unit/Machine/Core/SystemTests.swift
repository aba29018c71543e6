import Checkout
import Foundation
import Libvirt
import Testing

@testable import MachineCore
@testable import MachineModel

/// Cloud images in place of the guest image.
@Suite struct SystemTests {
    @Test(arguments: [
        ("Ubuntu 24.04", "ubuntu-24.04"), ("ubuntu:2204", "ubuntu-22.04"), (" ROCKY_9\r\n", "rocky-9"),
        ("./debian-13", "/lab/debian-13"),
        ("http://h/a#sha256:" + String(repeating: "A", count: 64), "http://h/a#sha256=" + String(repeating: "a", count: 64)),
    ])
    func `a system means the same in every spelling and folder`(typed: String, meant: String) throws {
        #expect(try SystemSource(typed).resolved(in: URL(filePath: "/lab")).argument == meant)
    }

    @Test(arguments: ["DIGEST  IMAGE", "DIGEST *IMAGE\r", "# IMAGE: 648347648 bytes\nSHA256 (IMAGE) = DIGEST"])
    func `the checksum is that of the image, in each publisher's format`(line: String) throws {
        guard case .published(let publication) = try SystemSource("debian-13").origin else {
            throw MachineError.failed("no name")
        }
        let (right, wrong) = (String(repeating: "a", count: 64), String(repeating: "b", count: 64))
        let other = "\(wrong)  \(publication.fileName).json\n"
        #expect(
            publication.digest(in: other + line.replacing("DIGEST", with: right).replacing("IMAGE", with: publication.fileName))
                == right)
        #expect(publication.digest(in: other) == nil)
    }

    @Test(arguments: [String.Encoding.utf8, .utf16LittleEndian, .utf16BigEndian])
    func `user data from any editor reach cloud-init as it needs them`(encoding: String.Encoding) throws {
        let file = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: file) }
        try #require("\u{feff}\r\n#cloud-config\r\nfqdn: é\r\n".data(using: encoding)).write(to: file)
        #expect(try UserData(file.path).content() == Data("#cloud-config\nfqdn: é\n".utf8))
    }

    @Test func `each line of the table of systems is used`() throws {
        let table = try String(contentsOf: Checkout.file("Sources/Machine/Model/systems.txt"), encoding: .utf8)
        #expect(PublishedSystem.all.count == table.split(separator: "\n").count { !$0.hasPrefix("#") })
        for system in PublishedSystem.all {
            let urls = system.urls(mirror: nil)
            #expect(urls.image.hasPrefix("https://") && urls.checksums.hasPrefix("https://"))
            #expect(try SystemSource(system.name).origin == .published(system))
        }
    }

    @Test func `user data that are too large are refused`() {
        #expect(throws: MachineError.self) { try UserData("#!" + String(repeating: "x", count: 1 << 20)).content() }
    }

    @Test(arguments: [
        ("Fatal glibc error: CPU does not support x86-64-v2\nKernel panic - not syncing", 0, "use KVM"),
        ("Kernel panic - not syncing: VFS", 0, "has crashed"), ("grub rescue> ", 120, "rescue shell"),
        ("n1 login: ", 120, "cloud-init has not run"), ("Cloud-init v. 25\nn1 login: ", 120, "refuses the login"),
    ])
    func `a boot that cannot succeed is given up`(console: String, seconds: Int, reason: String) {
        var (watch, start) = (BootWatch(isFirstBoot: true), SuspendingClock.now)
        if seconds > 0 { #expect(watch.failure(seeing: console, at: start) == nil) }
        #expect(watch.failure(seeing: console, at: start + .seconds(seconds))?.contains(reason) == true)
    }

    @Test func `a slow boot is not given up`() {
        var (watch, start) = (BootWatch(isFirstBoot: true), SuspendingClock.now)
        for seconds in [0, 600] { #expect(watch.failure(seeing: "Starting udev", at: start + .seconds(seconds)) == nil) }
        // cloud-init may install packages for minutes without a line on the console.
        for seconds in [700, 800, 900] {
            watch.noteLogin(at: start + .seconds(seconds))
            #expect(watch.failure(seeing: "n1 login: ", at: start + .seconds(seconds + 5)) == nil)
        }
    }

    @Test(arguments: [false, true])
    func `a cloud image boots from its disk, with cmpxchg16b only where that is safe`(isCorrect: Bool) throws {
        let domain = DomainXML(
            name: "n1", uuid: "u", memoryMiB: 512, cpus: 1, hardwareAcceleration: false, base: nil, disk: "/p/n1.qcow2",
            mac: "52:54:00:00:00:02", store: "/s", disks: ["/p/n1+1.qcow2"], seed: "/p/a'b.iso", hasCorrectSwap: isCorrect)
        let xml = try #require(XMLReader(domain.text))
        #expect(xml.text(at: "/domain/os/kernel") == nil)
        #expect(xml.texts(at: "/domain/devices/disk/source/@file") == ["/p/n1.qcow2", "/p/n1+1.qcow2", "/p/a'b.iso"])
        #expect(xml.texts(at: "/domain/cpu/feature/@name").contains("cx16") == !isCorrect)
    }

    @Test func `an emulated guest image has cmpxchg16b if its kernel leaves it alone`() {
        for (parameters, isThere) in [("quiet", false), ("quiet clearcpuid=cx16", true)] {
            let domain = DomainXML(
                name: "n1", uuid: "u", memoryMiB: 512, cpus: 1, hardwareAcceleration: false,
                base: .init(disk: "d", kernel: "k", initrd: "i", commandLine: parameters), disk: "d", mac: "m", store: "/s")
            #expect(domain.text.contains("name='cx16'") == !isThere)
        }
    }
}
