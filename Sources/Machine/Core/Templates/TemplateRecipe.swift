import Crypto
import DockerAPI
import Foundation
import Libvirt
import MachineHost

/// Everything that a template depends on. If any part changes, so does the digest.
struct TemplateRecipe: Sendable {
    var image: GuestImage
    var base: DiskPool.BaseImage
    var memoryMiB: Int
    var cpus: Int
    var hardwareAcceleration: Bool
    /// The disk with swarmd, if machines run it.
    var swarmd: SwarmdVolume?
    /// Path and version of QEMU, and size and time of its file if known. Under KVM, also the host's kernel and processor.
    var hypervisor: String
    /// False gives each fork a copy of the template's memory.
    var mayShareMemory: Bool
    /// Digest of the ``CustomLayer`` that is the disk of ``base``.
    var layer: String?
    /// The sizes of further disks. The guest reads them when it boots.
    var disksMB: [Int] = []
    var cardMTUs: [Int] = []

    /// The MAC address in the template. Forks replace it before their network interface comes up.
    static let mac = "52:54:00:00:00:01"

    var digest: String {
        let text =
            [image.digest, hypervisor, mayShareMemory ? "shared" : "copied", domain(name: "-", uuid: "-").text]
            + [layer].compactMap(\.self) + disksMB.map(String.init)
        let hash = SHA256.hash(data: Data(text.joined(separator: "\0").utf8))
        return hash.prefix(6).hexadecimal
    }

    func domain(name: String, uuid: String) -> DomainXML {
        DomainXML(
            name: name, uuid: uuid, memoryMiB: memoryMiB, cpus: cpus, hardwareAcceleration: hardwareAcceleration, base: base,
            disk: "-", swarmd: swarmd, network: nil, mac: Self.mac, store: "-", disks: disksMB.map { _ in "-" },
            cards: cardMTUs.enumerated().map { .init(mac: "52:54:01:00:00:0\($0.offset + 1)", mtu: $0.element) })
    }

    /// Identifies QEMU on the connection's host. Blocks.
    static func hypervisor(_ connection: Connection) throws -> String {
        let path = XMLReader(try connection.domainCapabilities())?.text(at: "/domainCapabilities/path") ?? "-"
        let target = URL(fileURLWithPath: path).resolvingSymlinksInPath().path
        let file = try? FileManager.default.attributesOfItem(atPath: target)
        let modified = (file?[.modificationDate] as? Date)?.timeIntervalSince1970
        return try "\(path) \(connection.hypervisorVersion) \(file?[.size] ?? "-") \(modified.map { "\($0)" } ?? "-")"
    }
}

extension TemplateRecipe {
    init(
        image: GuestImage, base: DiskPool.BaseImage, memoryMiB: Int, cpus: Int, hardwareAcceleration: Bool,
        swarmd: SwarmdVolume? = nil, host: LibvirtHost
    ) async throws {
        self.image = image
        self.base = base
        self.memoryMiB = memoryMiB
        self.cpus = cpus
        self.hardwareAcceleration = hardwareAcceleration
        self.swarmd = swarmd
        let hypervisor = try await host.perform { try Self.hypervisor($0) }
        self.hypervisor = hardwareAcceleration ? "\(hypervisor) \(AccelerationCheck.kernelAndProcessor)" : hypervisor
        self.mayShareMemory = MachineTemplate.mayShareMemory
    }
}
