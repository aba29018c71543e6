import Foundation
import Migration
import SeededRandom
import Testing

@Suite struct MigrationFilterTests {
    /// A page of the guest's memory or of its firmware, filled with one byte.
    private struct Page: Equatable {
        var block = "ram0"
        var number: Int
        var byte: UInt8
    }

    private static let pages = 16
    private let folder: TemporaryFolder

    init() throws { folder = try TemporaryFolder() }

    private func bigEndian(_ number: some FixedWidthInteger) -> [UInt8] { withUnsafeBytes(of: number.bigEndian, Array.init) }
    private func named(_ name: String) -> [UInt8] { [UInt8(name.utf8.count)] + name.utf8 }

    /// Returns a stream as QEMU writes it.
    private func stream(_ pages: [Page], beforeMemory: [UInt8] = []) -> [UInt8] {
        let (id, end) = (bigEndian(UInt32(2)), bigEndian(UInt64(0x10)))
        var bytes = Array("QEVM".utf8) + bigEndian(UInt32(3)) + [7] + bigEndian(UInt32(3)) + Array("q35".utf8) + beforeMemory
        bytes += [1] + id + named("ram") + bigEndian(UInt64(4)) + bigEndian(UInt64((Self.pages + 2) << 12 | 4))
        bytes += named("ram0") + bigEndian(UInt64(Self.pages << 12)) + named("bios") + bigEndian(UInt64(2 << 12))
        bytes += end + [0x7e] + id + [2] + id
        for (index, page) in pages.enumerated() {
            let isSame = index > 0 && pages[index - 1].block == page.block
            bytes += bigEndian(UInt64(page.number << 12 | (page.byte == 0 ? 2 : 8) | (isSame ? 0x20 : 0)))
            bytes += (isSame ? [] : named(page.block)) + [UInt8](repeating: page.byte, count: page.byte == 0 ? 1 : 4096)
        }
        return bytes + end + [0x7e] + id + [4] + Array("the devices".utf8)
    }

    /// - Parameter base: the byte in each page of the receiver.
    private func filtered(_ bytes: [UInt8], base: [UInt8]) throws -> [UInt8] {
        var digests = PageDigests()
        let memory = base.flatMap { [UInt8](repeating: $0, count: 4096) }
        for start in stride(from: 0, to: memory.count, by: 5000) {
            memory[start...].prefix(5000).withUnsafeBytes { digests.append($0) }
        }
        let stored = try #require(PageDigests(bytes: digests.bytes, pages: base.count))
        let (input, output) = (folder.url.appending(path: "input"), folder.url.appending(path: "output"))
        try Data(bytes).write(to: input)
        try Data().write(to: output)
        let (reader, writer) = (try FileHandle(forReadingFrom: input), try FileHandle(forWritingTo: output))
        var filter = MigrationFilter(
            StreamCopy(from: reader.fileDescriptor, to: writer.fileDescriptor), base: stored, memoryBytes: Self.pages << 12)
        try withExtendedLifetime((reader, writer)) { try filter.run() }
        return Array(try Data(contentsOf: output))
    }

    @Test(arguments: 1...20 as ClosedRange<UInt64>) func `exactly the pages that the receiver lacks remain`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let base = (0..<Self.pages).map { _ in UInt8.random(in: 0...2, using: &random) }
        var (memory, sent, needed) = (base, [Page](), [Page]())
        // More than the filter's buffers hold.
        for _ in 0..<600 {
            let page = Page(
                block: Int.random(in: 0..<20, using: &random) == 0 ? "bios" : "ram0",
                number: .random(in: 0..<Self.pages, using: &random),
                byte: .random(in: 0...2, using: &random))
            if page.block != "ram0" || page.block != sent.last?.block || memory[page.number] != page.byte { needed.append(page) }
            if page.block == "ram0" { memory[page.number] = page.byte }
            sent.append(page)
        }
        #expect(needed.count < sent.count)
        let isExact = try filtered(stream(sent), base: base) == stream(needed)
        #expect(isExact)
    }

    @Test func `a stream with an unknown part stays whole`() throws {
        let bytes = stream((0..<Self.pages).map { Page(number: $0, byte: 0) }, beforeMemory: [5] + named("configuration/new"))
        #expect(try filtered(bytes, base: []) == bytes)
    }

    @Test func `a stream that ends early stays incomplete`() throws {
        let bytes = stream([Page(number: 1, byte: 1), Page(number: 2, byte: 2)])
        for count in stride(from: 0, to: bytes.count, by: 97) {
            #expect(try filtered(Array(bytes.prefix(count)), base: []).elementsEqual(bytes.prefix(count)))
        }
    }
}
