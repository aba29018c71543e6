import Foundation
import MachineHost
import MachineModel
import Processes

/// A file that should be a cloud image. It may come from a stranger.
struct SystemDisk {
    enum Format: String { case qcow2, raw }

    let file: URL
    let format: Format

    /// Reads the header itself, because QEMU would open the other files that an image names.
    ///
    /// - Throws: `MachineError.failed` with a sentence about "it", unless the file is a whole disk in a known format.
    init(_ file: URL) throws {
        self.file = file
        format = try Self.format(of: Array(FileHandle(forReadingFrom: file).read(upToCount: 512) ?? Data()))
    }

    /// The header is described in QEMU's `docs/interop/qcow2.txt`.
    static func format(of header: [UInt8]) throws(MachineError) -> Format {
        if header.count == 512, header.starts(with: [0x51, 0x46, 0x49, 0xFB]) {
            func isSet(_ field: Range<Int>) -> Bool { header[field].contains { $0 != 0 } }
            let hasDataFile = header[7] >= 3 && header[79] & 4 != 0
            guard !isSet(8..<16), !hasDataFile else {
                throw .failed(
                    "it names a backing file, which could be any file of this computer. If you trust it, merge the two: "
                        + "qemu-img convert -O qcow2 IMAGE whole.qcow2")
            }
            guard !isSet(32..<36) else { throw .failed("it is encrypted: decrypt it with qemu-img convert") }
            return .qcow2
        }
        if header.count == 512, header[510...] == [0x55, 0xAA] { return .raw }
        let archives: [[UInt8]] = [
            [0x1F, 0x8B], [0xFD, 0x37, 0x7A], [0x28, 0xB5, 0x2F, 0xFD], [0x42, 0x5A, 0x68], [0x50, 0x4B],
        ]
        guard !archives.contains(where: header.starts(with:)) else { throw .failed("it is compressed: unpack it first") }
        throw .failed(
            "it is not a disk in the format qcow2 or raw. qemu-img convert -O qcow2 converts those of other hypervisors")
    }

    /// - Throws: `MachineError.failed` with a sentence about "it", if the disk is damaged or cannot boot.
    func check() async throws {
        if format == .qcow2 {
            let result = try await Command("qemu-img", ["check", "-q", "-f", "qcow2", file.path]).run()
            // Status 3 is for clusters that are only wasted.
            guard [0, 3].contains(result.status) else {
                throw MachineError.failed("it is damaged or incomplete: get it again. \(result.errorText.prefix { $0 != "\n" })")
            }
        }
        _ = try await firmware()
    }

    /// Returns the firmware that boots the disk. A BIOS is preferred, because it starts faster and every host has one.
    ///
    /// - Throws: `MachineError.failed` with a sentence about "it", if none does.
    func firmware() async throws -> Firmware {
        let layout = BootLayout(diskStart: Array(try await read(mebibytes: 0..<1)))
        guard !layout.hasBIOSLoader else { return .bios }
        guard let start = layout.efiPartitionStart else {
            throw MachineError.failed("it has no boot loader for a BIOS or UEFI: get the publisher's generic image for x86-64")
        }
        // FAT keeps the names of the default loaders in this form.
        let files = try await read(mebibytes: start >> 20..<start >> 20 + 16)
        func has(_ names: String...) -> Bool { names.contains { files.range(of: Data($0.utf8)) != nil } }
        guard has("BOOTX64 EFI") || !has("BOOTAA64EFI", "BOOTARM EFI", "BOOTRI~1EFI") else {
            throw MachineError.failed("it is for another processor: get the image for x86-64, which is also called amd64")
        }
        return .uefi
    }

    private func read(mebibytes range: Range<Int>) async throws -> Data {
        let work = FileManager.default.temporaryDirectory.appending(path: "system-\(UUID().uuidString)")
        try MachineStore.makeFolder(work)
        defer { try? FileManager.default.removeItem(at: work) }
        let part = work.appending(path: "part")
        // qemu-img counts the blocks that it skips.
        let words = ["bs=1M", "skip=\(range.lowerBound)", "count=\(range.upperBound)", "if=\(file.path)", "of=\(part.path)"]
        try await Command("qemu-img", ["dd", "-f", format.rawValue, "-O", "raw"] + words).output()
        return try FileHandle(forReadingFrom: part).read(upToCount: range.count << 20) ?? Data()
    }
}
