import Testing

@testable import MachineCore

@Suite struct BootLayoutTests {
    private static let efi: [UInt8] = [0x28, 0x73, 0x2A, 0xC1, 0x1F, 0xF8, 0xD2, 0x11]

    /// Returns the start of a GPT disk whose partitions all begin at 1 MiB.
    private func layout(code: String, types: [[UInt8]]) -> BootLayout {
        var bytes = [UInt8](repeating: 0, count: 34 * 512)
        bytes.replaceSubrange(0..<code.utf8.count, with: code.utf8)
        bytes.replaceSubrange(512..<520, with: "EFI PART".utf8)
        for (index, type) in types.enumerated() {
            let entry = 1024 + 128 * index
            bytes.replaceSubrange(entry..<entry + type.count, with: type)
            bytes[entry + 33] = 8
        }
        return BootLayout(diskStart: bytes)
    }

    @Test func `a hybrid image keeps its BIOS loader`() {
        #expect(layout(code: "code", types: [Array("Hah!IdontNeedEFI".utf8), Self.efi]).hasBIOSLoader)
        #expect(layout(code: "code GRUB", types: [Self.efi]).hasBIOSLoader)
    }

    @Test(arguments: ["", "Missing operating system"]) func `generic boot code beside an EFI partition is no loader`(code: String)
    {
        let layout = layout(code: code, types: [Self.efi])
        #expect(!layout.hasBIOSLoader && layout.efiPartitionStart == 1 << 20)
    }

    @Test func `an MBR can have an EFI partition, too`() {
        var bytes = [UInt8](repeating: 0, count: 512)
        bytes[450] = 0xEF
        bytes[455] = 8
        #expect(BootLayout(diskStart: bytes).efiPartitionStart == 1 << 20)
    }
}
