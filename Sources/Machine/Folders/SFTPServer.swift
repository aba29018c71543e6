import Foundation
import NIOCore

/// Serves one folder to the sshfs of a machine, which may be hostile. All calls block.
///
/// OpenSSH's server gives a client all files of the user. Confining it takes root or user namespaces, which Ubuntu denies to users.
package final class SFTPServer {
    private typealias Status = SFTPPacket.Status
    private typealias Response = (kind: SFTPPacket.Kind, body: SFTPPacket)

    private let folder: ConfinedFolder
    private let isReadOnly: Bool
    /// The descriptors that the client has opened, which are its handles. Folders have a stream of their entries.
    private var handles: [Int32: OpaquePointer?] = [:]

    private static let maxPacket = 256 << 10
    private static let maxHandles = 900
    /// OpenSSH's extensions (its file PROTOCOL), with their versions. Without `hardlink`, programs copy files: sshfs would show the two
    /// names as different files.
    private static let extensions = ["fsync": "1", "posix-rename": "1", "statvfs": "2"]
    /// The requests that change nothing by themselves.
    private static let reading: Set<SFTPPacket.Kind?> = [
        .open, .opendir, .close, .read, .readdir, .stat, .lstat, .fstat, .readlink, .extended,
    ]

    package init(_ folder: ConfinedFolder, isReadOnly: Bool = false) { (self.folder, self.isReadOnly) = (folder, isReadOnly) }

    deinit { for handle in handles.keys { close(handle) } }

    /// Answers requests until they end, or one is too large.
    package func serve(_ input: FileHandle, _ output: FileHandle) {
        while let length = (try? input.read(upToCount: 4)).flatMap({ ByteBuffer(bytes: $0).getInteger(at: 0, as: UInt32.self) }),
            length <= Self.maxPacket, let request = try? input.read(upToCount: Int(length)),
            let response = respond(to: ByteBuffer(bytes: request))
        {
            var framed = SFTPPacket()
            framed.write(string: response.readableBytesView)
            guard (try? output.write(contentsOf: Data(framed.bytes.readableBytesView))) != nil else { return }
        }
    }

    /// Returns nil if the bytes are not even the beginning of a request.
    func respond(to bytes: ByteBuffer) -> ByteBuffer? {
        var (request, response) = (SFTPPacket(bytes: bytes), SFTPPacket())
        guard let (code, id) = request.bytes.readMultipleIntegers(as: (UInt8, UInt32).self) else { return nil }
        guard code != SFTPPacket.Kind.initialize.rawValue else {
            response.bytes.writeMultipleIntegers(SFTPPacket.Kind.version.rawValue, UInt32(3))
            for (name, version) in Self.extensions {
                for text in ["\(name)@openssh.com", version] { response.write(string: text.utf8) }
            }
            return response.bytes
        }
        let result: Response
        do { result = try perform(SFTPPacket.Kind(rawValue: code), &request) ?? Self.response(.ok) } catch {
            result = Self.response(Self.status(of: error))
        }
        response.bytes.writeMultipleIntegers(result.kind.rawValue, id)
        response.bytes.writeImmutableBuffer(result.body.bytes)
        return response.bytes
    }

    /// Returns nil for a success without a result.
    private func perform(_ kind: SFTPPacket.Kind?, _ request: inout SFTPPacket) throws -> Response? {
        guard !isReadOnly || Self.reading.contains(kind) else { throw Status.permissionDenied }
        switch kind {
        case .open: return try open(request.readString(), flags: request.readInteger(UInt32.self), request.readChanges())
        case .opendir: return try add(folder.open(request.readString(), flags: O_RDONLY | O_DIRECTORY), isFolder: true)
        case .close: close(try handle(&request))
        case .read: return try read(handle(&request), at: request.readOffset(), count: Int(request.readInteger(UInt32.self)))
        case .write: try write(handle(&request), at: request.readOffset(), request.readString())
        case .readdir: return try list(handle(&request))
        case .stat, .lstat:
            return try folder.withParent(of: request.readString()) { parent, name in
                try attributes { fstatat(parent, name, $0, AT_SYMLINK_NOFOLLOW) }
            }
        case .fstat: return try attributes { [file = try handle(&request)] in fstat(file, $0) }
        case .setstat: try change(request.readString(), request.readChanges())
        case .fsetstat: try change(handle(&request), request.readChanges())
        case .remove: try call(request.readString()) { unlinkat($0, $1, 0) }
        case .rmdir: try call(request.readString()) { unlinkat($0, $1, AT_REMOVEDIR) }
        case .mkdir: try call(request.readString()) { [mode = try request.readChanges().mode] in mkdirat($0, $1, mode ?? 0o755) }
        case .rename: try call(request.readString(), request.readString()) { renameat($0, $1, $2, $3) }
        case .symlink:
            // OpenSSH has the paths in another order than the draft.
            let target = ConfinedFolder.terminated(try request.readString())
            try call(request.readString()) { symlinkat(target, $0, $1) }
        case .readlink: return try readLink(request.readString())
        case .extended: return try performExtension(&request)
        default: throw Status.unsupported
        }
        return nil
    }

    private func performExtension(_ request: inout SFTPPacket) throws -> Response? {
        switch String(decoding: try request.readString(), as: UTF8.self) {
        case "fsync@openssh.com": try ConfinedFolder.check(fsync(handle(&request)))
        case "posix-rename@openssh.com": return try perform(.rename, &request)
        case "statvfs@openssh.com":
            var disk = statvfs()
            try call([]) { parent, _ in fstatvfs(parent, &disk) }
            let numbers = [
                disk.f_bsize, disk.f_frsize, disk.f_blocks, disk.f_bfree, disk.f_bavail, disk.f_files, disk.f_ffree,
                disk.f_favail, 0, 0,
                disk.f_namemax,
            ]
            return Self.response(.extendedReply) { for number in numbers { $0.bytes.writeInteger(UInt64(number)) } }
        default: throw Status.unsupported
        }
        return nil
    }

    // MARK: Paths

    private func call(_ path: ConfinedFolder.Path, _ function: (Int32, [CChar]) -> Int32) throws {
        _ = try folder.withParent(of: path) { try ConfinedFolder.check(function($0, $1)) }
    }

    private func call(
        _ old: ConfinedFolder.Path, _ new: ConfinedFolder.Path, _ function: (Int32, [CChar], Int32, [CChar]) -> Int32
    ) throws {
        try folder.withParent(of: old) { parent, name in try call(new) { function(parent, name, $0, $1) } }
    }

    private func readLink(_ path: ConfinedFolder.Path) throws -> Response {
        var target = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count = try folder.withParent(of: path) { try ConfinedFolder.check(readlinkat($0, $1, &target, Int(PATH_MAX))) }
        return Self.response(.name) { $0.write(names: [(target[..<count].map { UInt8(truncatingIfNeeded: $0) }, stat())]) }
    }

    private func change(_ path: ConfinedFolder.Path, _ changes: SFTPPacket.Changes) throws {
        if let size = changes.size {
            let file = try folder.open(path, flags: O_WRONLY)
            defer { Glibc.close(file) }
            try ConfinedFolder.check(ftruncate(file, size))
        }
        if let mode = changes.mode { try call(path) { fchmodat($0, $1, mode, AT_SYMLINK_NOFOLLOW) } }
        if let times = changes.times { try call(path) { utimensat($0, $1, times, AT_SYMLINK_NOFOLLOW) } }
    }

    // MARK: Handles

    private func open(_ path: ConfinedFolder.Path, flags: UInt32, _ changes: SFTPPacket.Changes) throws -> Response {
        let access = flags & 3 == 3 ? O_RDWR : flags & 2 != 0 ? O_WRONLY : O_RDONLY
        let options: [UInt32: Int32] = [4: O_APPEND, 8: O_CREAT, 16: O_TRUNC, 32: O_EXCL]
        let all = options.filter { flags & $0.key != 0 }.values.reduce(access, |)
        guard !isReadOnly || all == O_RDONLY else { throw Status.permissionDenied }
        return try add(folder.open(path, flags: all, mode: changes.mode ?? 0o644), isFolder: false)
    }

    private func add(_ file: Int32, isFolder: Bool) throws -> Response {
        handles.updateValue(isFolder ? fdopendir(file) : nil, forKey: file)
        guard handles.count <= Self.maxHandles else {
            close(file)
            throw Status.failure
        }
        return Self.response(.handle) { $0.write(string: "\(file)".utf8) }
    }

    private func handle(_ request: inout SFTPPacket) throws -> Int32 {
        guard let file = Int32(String(decoding: try request.readString(), as: UTF8.self)), handles.keys.contains(file) else {
            throw Status.failure
        }
        return file
    }

    private func close(_ file: Int32) {
        if case let entries?? = handles.removeValue(forKey: file) { closedir(entries) } else { Glibc.close(file) }
    }

    private func read(_ file: Int32, at offset: Int, count: Int) throws -> Response {
        var data = [UInt8](repeating: 0, count: min(count, Self.maxPacket - 1024))
        let size = data.count
        let found = try ConfinedFolder.check(pread(file, &data, size, offset))
        guard found > 0 else { throw Status.endOfFile }
        return Self.response(.data) { $0.write(string: data[..<found]) }
    }

    private func write(_ file: Int32, at offset: Int, _ data: [UInt8]) throws {
        // A part is written if the disk is full.
        guard try ConfinedFolder.check(pwrite(file, data, data.count, offset)) == data.count else { throw Status.failure }
    }

    private func change(_ file: Int32, _ changes: SFTPPacket.Changes) throws {
        if let size = changes.size { try ConfinedFolder.check(ftruncate(file, size)) }
        if let mode = changes.mode { try ConfinedFolder.check(fchmod(file, mode)) }
        if let times = changes.times { try ConfinedFolder.check(futimens(file, times)) }
    }

    private func list(_ directory: Int32) throws -> Response {
        guard case let entries?? = handles[directory] else { throw Status.failure }
        var names: [(name: [UInt8], file: stat)] = []
        while names.count < 100, let entry = readdir(entries) {
            let name = withUnsafeBytes(of: &entry.pointee.d_name) { Array($0.prefix { $0 != 0 }) }
            var file = stat()
            // `..` may be outside.
            let examined = name == Array("..".utf8) ? Array(".".utf8) : name
            if fstatat(directory, ConfinedFolder.terminated(examined), &file, AT_SYMLINK_NOFOLLOW) == 0 {
                names.append((name, file))
            }
        }
        guard !names.isEmpty else { throw Status.endOfFile }
        return Self.response(.name) { $0.write(names: names) }
    }

    // MARK: Responses

    private func attributes(_ function: (UnsafeMutablePointer<stat>) -> Int32) throws -> Response {
        var file = stat()
        try ConfinedFolder.check(function(&file))
        return Self.response(.attributes) { $0.write(attributes: file) }
    }

    private static func response(_ kind: SFTPPacket.Kind, _ fill: (inout SFTPPacket) -> Void) -> Response {
        var body = SFTPPacket()
        fill(&body)
        return (kind, body)
    }

    private static func response(_ status: Status) -> Response {
        // The message and its language are empty.
        response(.status) { $0.bytes.writeMultipleIntegers(status.rawValue, UInt32(0), UInt32(0)) }
    }

    private static func status(of error: any Error) -> Status {
        switch (error as? ConfinedFolder.Failure)?.code {
        case ENOENT, ENOTDIR, ELOOP: .noSuchFile
        case EACCES, EPERM: .permissionDenied
        default: error as? Status ?? .failure
        }
    }
}
