import Foundation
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

    /// - Parameter work: a private folder for temporary files.
    /// - Throws: `MachineError.failed` with a sentence about "it", if the disk is damaged, or if a BIOS cannot boot it.
    func check(work: URL) async throws {
        if format == .qcow2 {
            let result = try await Command("qemu-img", ["check", "-q", "-f", "qcow2", file.path]).run()
            // Status 3 is for clusters that are only wasted.
            guard [0, 3].contains(result.status) else {
                throw MachineError.failed("it is damaged or incomplete: get it again. \(result.errorText.prefix { $0 != "\n" })")
            }
        }
        let start = try await read(mebibytes: 0..<1, work: work)
        guard start.prefix(440).allSatisfy({ $0 == 0 }) else { return }
        var loaders = Data()
        if let place = Self.firmwarePartition(in: Array(start)) {
            loaders = try await read(mebibytes: place..<place + 16, work: work)
        }
        func has(_ names: String...) -> Bool { names.contains { loaders.range(of: Data($0.utf8)) != nil } }
        if !has("BOOTX64 EFI"), has("BOOTAA64EFI", "BOOTARM EFI", "BOOTRI~1EFI") {
            throw MachineError.failed("it is for another processor: get the image for x86-64, which is also called amd64")
        }
        let cause = has("BOOTX64 EFI") ? "it boots only with UEFI" : "it has no boot loader for a BIOS"
        throw MachineError.failed("\(cause), but machines have a BIOS: get the publisher's generic image for x86-64")
    }

    /// Returns the mebibyte in which the EFI system partition begins, from the table that UEFI calls GPT.
    private static func firmwarePartition(in start: [UInt8]) -> Int? {
        guard start.count >= 17408, start[512...].starts(with: "EFI PART".utf8) else { return nil }
        let type: [UInt8] = [0x28, 0x73, 0x2A, 0xC1, 0x1F, 0xF8, 0xD2, 0x11]
        return stride(from: 1024, to: 17408, by: 128).first { start[$0...].starts(with: type) }.map { entry in
            start[entry + 32..<entry + 36].reversed().reduce(0) { $0 << 8 | Int($1) } >> 11
        }
    }

    private func read(mebibytes range: Range<Int>, work: URL) async throws -> Data {
        let part = work.appending(path: "part")
        // qemu-img counts the blocks that it skips.
        let words = ["bs=1M", "skip=\(range.lowerBound)", "count=\(range.upperBound)", "if=\(file.path)", "of=\(part.path)"]
        try await Command("qemu-img", ["dd", "-f", format.rawValue, "-O", "raw"] + words).output()
        return try FileHandle(forReadingFrom: part).read(upToCount: range.count << 20) ?? Data()
    }
}
