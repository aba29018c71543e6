/// A disk that a virtual machine writes to.
struct MachineDisk: Sendable, Equatable {
    /// The machine's ``LibvirtDriver/diskName``.
    let domain: String
    /// 0 for the disk with the system.
    let number: Int

    /// Returns the disk with the system, and the further ones.
    static func all(of domain: String, further: Int) -> [MachineDisk] {
        (0...further).map { MachineDisk(domain: domain, number: $0) }
    }

    /// The owner of the disk's layers in ``DiskPool``. Machine names cannot contain `+`.
    var name: String { number == 0 ? domain : "\(domain)+\(number)" }

    /// The device in libvirt. `vdb` to `vde` are for swarmd.
    var target: String { number == 0 ? "vda" : "vd\(Self.letter(number + 4))" }

    /// The guest makes this the name of a link in `/dev`.
    var serial: String { "sd\(Self.letter(number))" }

    private static func letter(_ index: Int) -> Character { Character(Unicode.Scalar(UInt8(ascii: "a") + UInt8(index))) }
}
