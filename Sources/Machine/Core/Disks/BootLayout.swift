/// The ways to boot a disk, according to its partition table. The formats are in chapter 5 of the UEFI specification.
struct BootLayout: Equatable {
    private(set) var hasBIOSLoader = false
    /// The first byte of the EFI system partition, if there is one.
    private(set) var efiPartitionStart: Int?

    private static let sectorSize = 512
    /// The first halves of the GPT partition types.
    private static let efiType: [UInt8] = [0x28, 0x73, 0x2A, 0xC1, 0x1F, 0xF8, 0xD2, 0x11]
    private static let biosBootType = Array("Hah!IdontNeedEFI".utf8.prefix(8))

    /// - Parameter bytes: the first 34 sectors, or more.
    init(diskStart bytes: [UInt8]) {
        guard bytes.count >= Self.sectorSize else { return }
        func start(at offset: Int) -> Int {
            bytes[offset..<offset + 4].reversed().reduce(0) { $0 << 8 | Int($1) } * Self.sectorSize
        }
        let code = bytes.prefix(440)
        var hasBIOSPartition = false
        if bytes.count >= 34 * Self.sectorSize, bytes[Self.sectorSize...].starts(with: "EFI PART".utf8) {
            let entries = stride(from: 2 * Self.sectorSize, to: 34 * Self.sectorSize, by: 128)
            efiPartitionStart = entries.first { bytes[$0...].starts(with: Self.efiType) }.map { start(at: $0 + 32) }
            // The attribute "legacy BIOS bootable" is for SYSLINUX.
            hasBIOSPartition = entries.contains { bytes[$0...].starts(with: Self.biosBootType) || bytes[$0 + 48] & 4 != 0 }
        } else {
            let entries = stride(from: 446, to: 510, by: 16)
            efiPartitionStart = entries.first { bytes[$0 + 4] == 0xEF }.map { start(at: $0 + 8) }
            hasBIOSPartition = entries.contains { bytes[$0] == 0x80 && bytes[$0 + 4] != 0xEF }
        }
        // Partitioning tools leave generic boot code even on disks that only UEFI can boot.
        let isGeneric = efiPartitionStart != nil && !hasBIOSPartition && !code.contains("GRUB".utf8)
        hasBIOSLoader = code.contains { $0 != 0 } && !isGeneric
    }
}
