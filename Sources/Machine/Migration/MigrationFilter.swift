/// Takes the pages out of a migration stream that its receiver has already.
///
/// The format is that of QEMU's `migration/savevm.c` and `migration/ram.c`. From the first part that the filter does not know, it copies
/// everything. So the result is right for any version of QEMU, and at worst large.
public struct MigrationFilter: ~Copyable {
    private typealias Failure = StreamCopy.Failure

    private enum Section: UInt8 {
        case start = 1, part, end
        case subsection = 5
        case configuration = 7, command
        case footer = 0x7e
    }

    /// The low bits of a page's address.
    private enum Record {
        static let zero: UInt64 = 0x02, blocks: UInt64 = 0x04, page: UInt64 = 0x08, end: UInt64 = 0x10
        static let sameBlock: UInt64 = 0x20
    }

    private var stream: StreamCopy
    /// The memory of the receiver after the records so far.
    private var memory: PageDigests
    private let memoryBytes: Int
    /// The ID of the section `ram`, and the name of its block with the guest's memory. The other blocks are firmware.
    private var ram: (section: UInt32?, block: [UInt8]?)
    private var isInMemory = false

    /// - Parameter base: the memory with which the receiver starts.
    public init(_ stream: consuming StreamCopy, base: PageDigests, memoryBytes: Int) {
        self.stream = stream
        (memory, self.memoryBytes) = (base, memoryBytes)
    }

    /// Copies the stream until it ends. Blocks.
    public mutating func run() throws(StreamCopy.Failure) {
        if try stream.peek(UInt64.self) == 0x5145_564d_0000_0003 {  // "QEVM", version 3
            try stream.keep(8)
            while try copySection() {}
        }
        try stream.finish()
    }

    /// Returns false at a part that is unknown, such as the state of devices.
    private mutating func copySection() throws(Failure) -> Bool {
        switch try stream.peek(UInt8.self).flatMap(Section.init) {
        case .configuration:
            guard let length = try stream.peek(UInt32.self, at: 1) else { return false }
            return try stream.keep(5 + Int(length))
        case .subsection:
            // ARM machines state the size of their pages.
            guard let name = try name(at: 1), name.elementsEqual("configuration/target-page-bits".utf8),
                try stream.peek(UInt32.self, at: name.count + 6) == 12
            else { return false }
            return try stream.keep(name.count + 10)
        case .command:
            guard let length = try stream.peek(UInt16.self, at: 3) else { return false }
            return try stream.keep(5 + Int(length))
        case .start:
            guard try name(at: 5)?.elementsEqual("ram".utf8) == true else { return false }
            ram.section = try stream.peek(UInt32.self, at: 1)
            return try stream.keep(17) ? try copyRecords() : false
        case .part, .end:
            guard let section = ram.section, try stream.peek(UInt32.self, at: 1) == section else { return false }
            try stream.keep(5)
            return try copyRecords()
        case .footer: return try stream.keep(5)
        case nil: return false
        }
    }

    private mutating func copyRecords() throws(Failure) -> Bool {
        while let header = try stream.peek(UInt64.self) {
            let (address, flags) = (header & ~0xfff, header & 0xfff)
            switch flags & ~Record.sameBlock {
            case Record.end: return try stream.keep(8)
            case Record.blocks: guard try copyBlocks(ofSize: address) else { return false }
            case Record.zero, Record.page: guard try copyPage(at: address, flags: flags) else { return false }
            default: return false
            }
        }
        return false
    }

    /// Copies the names and sizes of the blocks.
    private mutating func copyBlocks(ofSize total: UInt64) throws(Failure) -> Bool {
        try stream.keep(8)
        var rest = total
        while rest > 0 {
            guard let name = try name(at: 0), let size = try stream.peek(UInt64.self, at: name.count + 1),
                (1...rest).contains(size)
            else {
                return false
            }
            if size == memoryBytes { ram.block = name }
            try stream.keep(name.count + 9)
            rest -= size
        }
        return true
    }

    private mutating func copyPage(at address: UInt64, flags: UInt64) throws(Failure) -> Bool {
        let (namesBlock, isZero) = (flags & Record.sameBlock == 0, flags & Record.zero != 0)
        var headerSize = 8
        if namesBlock {
            guard let name = try name(at: 8) else { return false }
            (isInMemory, headerSize) = (name == ram.block, 9 + name.count)
        }
        guard let content = try stream.peek(isZero ? 1 : PageDigests.pageSize, at: headerSize) else { return false }
        guard isInMemory else { return try stream.keep(headerSize + content.count) }
        guard address < memoryBytes, !isZero || content[0] == 0 else { return false }
        let hasChanged = memory.update(page: Int(address) / PageDigests.pageSize, to: isZero ? nil : content)
        // Later records rely on the name of the block.
        if hasChanged || namesBlock {
            try stream.keep(headerSize + content.count)
        } else {
            stream.drop(headerSize + content.count)
        }
        return true
    }

    /// Returns a name ahead, which follows its length.
    private mutating func name(at offset: Int) throws(Failure) -> [UInt8]? {
        guard let length = try stream.peek(UInt8.self, at: offset) else { return nil }
        return try stream.peek(Int(length), at: offset + 1).map(Array.init)
    }
}
