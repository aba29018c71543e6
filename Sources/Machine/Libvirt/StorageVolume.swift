internal import CLibvirt
import Glibc

/// A disk in a storage pool.
public final class StorageVolume: @unchecked Sendable {
    private let reference: Reference
    /// Unique in the pool.
    public let name: String
    /// Unique on the host.
    public let key: String

    /// Takes ownership of the handle.
    init(owning handle: OpaquePointer, on connection: Connection) throws(LibvirtError) {
        do {
            name = try borrowedString(virStorageVolGetName(handle), "read a volume's name")
            key = try borrowedString(virStorageVolGetKey(handle), "read a volume's key")
        } catch {
            virStorageVolFree(handle)
            throw error
        }
        let kind = Reference.Kind(
            connection: virStorageVolGetConnect, lookUp: { virStorageVolLookupByKey($0, $1) }, free: virStorageVolFree)
        reference = Reference(owning: handle, key: key, kind: kind, on: connection)
    }

    var handle: OpaquePointer {
        get throws(LibvirtError) { try reference.handle }
    }

    /// Runs `body` with a new stream, and the volume's handle on that stream's own connection.
    private func withStream(
        _ operation: String, _ body: (_ volume: OpaquePointer, _ stream: OpaquePointer) throws(LibvirtError) -> Void
    ) throws(LibvirtError) {
        try reference.connection.withStreamConnection { (connection) throws(LibvirtError) in
            let volume: OpaquePointer = try checkHandle(virStorageVolLookupByKey(connection.handle, key), operation)
            defer { virStorageVolFree(volume) }
            let stream = try require(virStreamNew(virStorageVolGetConnect(volume), 0), operation)
            defer { virStreamFree(stream) }
            try body(volume, stream)
            try require(virStreamFinish(stream), operation)
        }
    }

    /// The path on the host.
    public var path: String {
        get throws(LibvirtError) { try ownedString(virStorageVolGetPath(handle), "read the path of volume \(name)") }
    }

    public var info: StorageVolumeInfo {
        get throws(LibvirtError) {
            var info = virStorageVolInfo()
            try check(virStorageVolGetInfo(handle, &info), "read the size of volume \(name)")
            return StorageVolumeInfo(capacity: info.capacity, allocation: info.allocation)
        }
    }

    /// The volume XML.
    public func xml() throws(LibvirtError) -> String {
        try ownedString(virStorageVolGetXMLDesc(handle, 0), "read the description of volume \(name)")
    }

    /// Deletes the volume with its file.
    public func delete() throws(LibvirtError) {
        try change(virStorageVolDelete(handle, 0), done: [.noStorageVolume], "delete volume \(name)")
    }

    /// Grows the volume to this capacity. Shrinking is an error.
    public func resize(_ bytes: UInt64) throws(LibvirtError) {
        try check(virStorageVolResize(handle, bytes, 0), "resize volume \(name)")
    }
}

/// The size of a volume, in bytes.
public struct StorageVolumeInfo: Hashable, Sendable {
    /// Size of the disk in the guest.
    public var capacity: UInt64
    /// Disk usage on the host.
    public var allocation: UInt64
}

extension StorageVolume {
    /// Passes the volume's content to the body, piece by piece. Works on remote connections, too.
    /// - Parameter body: called on this thread; returns false to cancel the download, which throws.
    public func download(_ body: (UnsafeRawBufferPointer) -> Bool) throws(LibvirtError) {
        let operation = "download volume \(name)"
        try withStream(operation) { (volume, stream) throws(LibvirtError) in
            try require(virStorageVolDownload(volume, stream, 0, 0, 0), operation)
            let status = withoutActuallyEscaping(body) { body in
                var sink = DownloadSink(body: body)
                return withUnsafeMutablePointer(to: &sink) { virStreamRecvAll(stream, DownloadSink.receive, $0) }
            }
            // A failed receive has aborted the stream already.
            try require(status, operation)
        }
    }

    /// Returns the whole content. For small volumes.
    public func contents() throws(LibvirtError) -> [UInt8] {
        try repeating { () throws(LibvirtError) in
            var bytes: [UInt8] = []
            try download { piece in
                bytes.append(contentsOf: piece)
                return true
            }
            return bytes
        }
    }
}

/// The destination of a download. libvirt calls `receive` on the downloading thread with a pointer to this value.
private struct DownloadSink {
    let body: (UnsafeRawBufferPointer) -> Bool

    static let receive: virStreamSinkFunc = { _, buffer, count, opaque in
        guard let buffer, let sink = opaque?.assumingMemoryBound(to: DownloadSink.self),
            sink.pointee.body(UnsafeRawBufferPointer(start: buffer, count: count))
        else { return -1 }
        return CInt(count)
    }
}

// <unistd.h> declares these only for _GNU_SOURCE. The values belong to Linux's ABI (lseek(2)).
private let SEEK_DATA: CInt = 3
private let SEEK_HOLE: CInt = 4

extension StorageVolume {
    /// Replaces the volume's content by that of a local file, byte for byte: a qcow2 file requires a volume with format qcow2.
    /// Holes in the file remain holes. Works on remote connections, too.
    /// - Parameter progress: called on this thread with the number of bytes processed so far, including holes.
    /// - Throws: ``LibvirtError/Code/systemError`` if the file cannot be read. After a failed upload the content is undefined, so
    ///   delete the volume.
    public func upload(from path: String, progress: (Int64) -> Void = { _ in }) throws(LibvirtError) {
        let operation = "upload \(path) to volume \(name)"
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw LibvirtError.system(errno, operation) }
        defer { close(file) }

        try repeating { () throws(LibvirtError) in
            let size = lseek(file, 0, SEEK_END)
            guard size >= 0, lseek(file, 0, SEEK_SET) == 0 else { throw LibvirtError.system(errno, operation) }
            try withStream(operation) { (volume, stream) throws(LibvirtError) in
                let flags = VIR_STORAGE_VOL_UPLOAD_SPARSE_STREAM.rawValue
                try require(virStorageVolUpload(volume, stream, 0, UInt64(size), flags), operation)
                let status = withoutActuallyEscaping(progress) { progress in
                    var source = UploadSource(file: file, progress: progress)
                    return withUnsafeMutablePointer(to: &source) { source in
                        virStreamSparseSendAll(stream, UploadSource.read, UploadSource.section, UploadSource.skip, source)
                    }
                }
                // A failed send has aborted the stream already.
                try require(status, operation)
            }
        }
    }
}

/// The file of an upload. libvirt calls the three functions on the uploading thread with a pointer to this value. They report
/// errors by -1 and `errno`.
private struct UploadSource {
    let file: CInt
    let progress: (Int64) -> Void
    var done: Int64 = 0

    /// Reads the next bytes.
    static let read: virStreamSourceFunc = { _, buffer, count, opaque in
        guard let buffer, let source = opaque?.assumingMemoryBound(to: UploadSource.self) else { return -1 }
        var got: Int
        repeat { got = Glibc.read(source.pointee.file, buffer, count) } while got < 0 && errno == EINTR
        if got > 0 { source.pointee.advance(Int64(got)) }
        return CInt(got)
    }

    /// Returns the kind (data or hole) and length of the next section. The end of the file is a hole of length 0.
    static let section: virStreamSourceHoleFunc = { _, isData, length, opaque in
        guard let isData, let length, let source = opaque?.assumingMemoryBound(to: UploadSource.self) else { return -1 }
        let file = source.pointee.file
        let here = lseek(file, 0, SEEK_CUR)
        guard here >= 0 else { return -1 }
        // The search moves the file offset, so restore it before returning.
        defer { lseek(file, here, SEEK_SET) }
        let data = lseek(file, here, SEEK_DATA)
        if data < 0 {
            guard errno == ENXIO else { return -1 }
            (isData.pointee, length.pointee) = (0, Int64(lseek(file, 0, SEEK_END) - here))
        } else if data > here {
            (isData.pointee, length.pointee) = (0, Int64(data - here))
        } else {
            let hole = lseek(file, here, SEEK_HOLE)
            guard hole >= 0 else { return -1 }
            (isData.pointee, length.pointee) = (1, Int64(hole - here))
        }
        return 0
    }

    /// Skips a hole.
    static let skip: virStreamSourceSkipFunc = { _, length, opaque in
        guard let source = opaque?.assumingMemoryBound(to: UploadSource.self),
            lseek(source.pointee.file, off_t(length), SEEK_CUR) >= 0
        else { return -1 }
        source.pointee.advance(length)
        return 0
    }

    mutating func advance(_ bytes: Int64) {
        done += bytes
        progress(done)
    }
}
