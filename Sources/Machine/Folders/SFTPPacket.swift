import Glibc
import NIOCore

/// A packet of SFTP, version 3, without its length (draft-ietf-secsh-filexfer-02).
struct SFTPPacket {
    enum Kind: UInt8 {
        case initialize = 1, version, open, close, read, write, lstat, fstat, setstat, fsetstat, opendir, readdir, remove, mkdir,
            rmdir
        case realpath, stat, rename, readlink, symlink
        case status = 101, handle, data, name, attributes
        case extended = 200, extendedReply
    }

    enum Status: UInt32, Error {
        case ok, endOfFile, noSuchFile, permissionDenied, failure, badMessage
        case unsupported = 8
    }

    /// The attributes that a client may set. Files always belong to the user who shares them, and never run with that user's rights.
    struct Changes {
        var size: Int?
        var mode: mode_t?
        /// The times of the last access and the last modification.
        var times: [timespec]?
    }

    var bytes = ByteBuffer()

    // MARK: Reading

    mutating func readInteger<Number: FixedWidthInteger>(_: Number.Type) throws -> Number {
        guard let number: Number = bytes.readInteger() else { throw Status.badMessage }
        return number
    }

    mutating func readOffset() throws -> Int {
        guard let offset = Int(exactly: try readInteger(UInt64.self)) else { throw Status.badMessage }
        return offset
    }

    mutating func readString() throws -> [UInt8] {
        let length = try readInteger(UInt32.self)
        guard let string = bytes.readBytes(length: Int(length)) else { throw Status.badMessage }
        return string
    }

    mutating func readChanges() throws -> Changes {
        var changes = Changes()
        let present = try readInteger(UInt32.self)
        if present & 1 != 0 { changes.size = try readOffset() }
        // Many images change the owner of their data, and stop if that fails.
        if present & 2 != 0 { _ = try readInteger(UInt64.self) }
        if present & 4 != 0 { changes.mode = try readInteger(UInt32.self) & 0o1777 }
        if present & 8 != 0 {
            changes.times = try (0..<2).map { _ in timespec(tv_sec: Int(try readInteger(UInt32.self)), tv_nsec: 0) }
        }
        return changes
    }

    // MARK: Writing

    mutating func write(string: some Collection<UInt8>) {
        bytes.writeInteger(UInt32(string.count))
        bytes.writeBytes(string)
    }

    mutating func write(attributes file: stat) {
        let (access, modification) = (UInt32(clamping: file.st_atim.tv_sec), UInt32(clamping: file.st_mtim.tv_sec))
        bytes.writeMultipleIntegers(
            UInt32(15), UInt64(file.st_size), file.st_uid, file.st_gid, file.st_mode, access, modification)
    }

    /// Writes a list of files.
    mutating func write(names: [(name: [UInt8], file: stat)]) {
        bytes.writeInteger(UInt32(names.count))
        for (name, file) in names {
            write(string: name)
            write(string: [])
            write(attributes: file)
        }
    }
}
