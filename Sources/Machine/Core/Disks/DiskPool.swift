import Foundation
import Libvirt
import MachineHost
import MachineModel

/// The libvirt storage pool with the base images and the machines' disks.
///
/// Because disks are libvirt volumes, QEMU can always read them, and creating machines requires neither root nor a local libvirt.
/// All calls block.
struct DiskPool: Sendable {
    static let name = "swarmlab"

    let pool: StoragePool

    /// Paths of a guest image's files, for QEMU.
    struct BaseImage: Sendable, Equatable {
        var disk: String
        var kernel: String
        var initrd: String
        var commandLine: String
    }

    /// Returns the pool, created and started if necessary.
    ///
    /// - Parameter refreshed: rescans the folder for files that libvirt did not create, which takes tens of milliseconds.
    static func ensure(_ connection: Connection, refreshed: Bool = false) throws -> DiskPool {
        if let existing = try connection.storagePool(named: name) {
            if try !existing.isActive {
                // The folder may be gone. Building recreates it, and leaves an existing one as it is.
                try existing.build()
                try existing.start()
            }
            if refreshed { try refresh(existing) }
            return DiskPool(pool: existing)
        }
        let xml = """
            <pool type='dir'>
              <name>\(name)</name>
              <target>
                <path>\(XMLText.escape(try folder(connection)))</path>
                <permissions><mode>0711</mode></permissions>
              </target>
            </pool>
            """
        let pool = try connection.defineStoragePool(xml: xml)
        do {
            try pool.build()
            try pool.start()
            try pool.setAutostart(true)
        } catch {
            try? pool.undefine()
            throw error
        }
        return DiskPool(pool: pool)
    }

    /// Returns the pool if it exists and is active.
    static func find(_ connection: Connection) throws -> DiskPool? {
        guard let pool = try connection.storagePool(named: name), try pool.isActive else { return nil }
        try refresh(pool)
        return DiskPool(pool: pool)
    }

    /// Copies a guest image into the pool unless it is already there.
    func ensureBase(_ image: GuestImage, progress: (String) -> Void) throws -> BaseImage {
        let paths = try ensureBase(
            image.digest, files: [("qcow2", image.disk), ("kernel", image.kernel), ("initrd", image.initrd)]
        ) {
            progress("Copying guest image \(image.digest) into libvirt's storage pool...")
        }
        return BaseImage(disk: paths[0], kernel: paths[1], initrd: paths[2], commandLine: image.commandLine)
    }

    /// Copies the files of an image into the pool unless they are already there, and returns their paths.
    ///
    /// A marker volume is written last, so that an interrupted upload is recognised and repeated.
    func ensureBase(_ digest: String, files: [(suffix: String, file: URL)], willCopy: () -> Void) throws -> [String] {
        let prefix = Self.basePrefix(digest)
        let names = files.map { "\(prefix).\($0.suffix)" }
        let marker = prefix + ".complete"
        if try pool.volume(named: marker) == nil {
            willCopy()
            let needed = try files.reduce(UInt64(0)) { try $0 + Self.size(of: $1.file) }
            try checkRoom(needed)
            for (name, file) in zip(names, files.map(\.file)) {
                try pool.upload(file, as: name, format: name.hasSuffix(".qcow2") ? "qcow2" : "raw", mode: "0644")
            }
            _ = try pool.createVolume(xml: Self.xml(name: marker, bytes: 1, format: "raw", mode: "0644"))
            try Self.refresh(pool)
        }
        return try names.map { name in
            guard let volume = try pool.volume(named: name) else {
                throw MachineError.failed("\(name) is missing from the storage pool \"\(Self.name)\": try again")
            }
            return try volume.path
        }
    }

    /// Removes a guest image from the pool, with its unused templates and layers.
    ///
    /// - Throws: `MachineError.failed` if a machine's disk is based on it.
    func removeBase(digest: String) throws {
        let prefix = Self.basePrefix(digest)
        for layer in try customLayers() where layer.image == digest && !layer.isLight { try removeCustomLayer(layer.digest) }
        for layer in try layers(upon: prefix + ".qcow2") {
            // Unused templates are removed with their image.
            guard let template = Self.templateDigest(ofDisk: layer), try layers(upon: layer + ".qcow2").isEmpty else {
                throw MachineError.failed("image \(digest) is in use by \(layer)")
            }
            try removeTemplate(template)
        }
        for suffix in [".complete", ".qcow2", ".kernel", ".initrd"] {
            try pool.volume(named: prefix + suffix)?.delete()
        }
    }

    /// Creates a machine's disk: a copy-on-write layer on top of another disk, of at least the same size.
    ///
    /// - Parameter below: path of a base image or of a template's disk.
    func createDisk(machine: String, upon below: String, minimumBytes: UInt64 = 0) throws -> String {
        let name = Self.diskName(machine)
        try pool.volume(named: name)?.delete()
        // A guest's file system breaks if the host's disk fills up, so leave room for some writes.
        try checkRoom(1 << 30)
        let volume = try pool.createVolume(
            xml: Self.xml(
                name: name, bytes: max(minimumBytes, try capacity(of: below)), format: "qcow2", backing: below, mode: "0600"))
        return try volume.path
    }

    /// Creates a machine's further disks, and returns their paths.
    func createEmptyDisks(of machine: String, sizesMB: [Int]) throws -> [String] {
        try zip(MachineDisk.all(of: machine, further: sizesMB.count).dropFirst(), sizesMB).map { disk, size in
            try pool.volume(named: Self.diskName(disk.name))?.delete()
            let xml = Self.xml(name: Self.diskName(disk.name), bytes: UInt64(size) << 20, format: "qcow2", mode: "0600")
            return try pool.createVolume(xml: xml).path
        }
    }

    /// Uploads a machine's disk for cloud-init. It is removed with the further disks.
    func addSeed(_ file: URL, of machine: String) throws { try pool.upload(file, as: Self.seedName(machine), mode: "0600") }

    /// The path of a machine's disk for cloud-init.
    func seed(of machine: String) throws -> String {
        if let volume = try pool.volume(named: Self.seedName(machine)) { return try volume.path }
        throw MachineError.failed(
            "\(Self.seedName(machine)) is missing from the storage pool \"\(Self.name)\": create the machine again")
    }

    /// The path of a machine's UEFI variables. libvirt creates the file at the first start, and it is removed with the further disks.
    func nvramPath(of machine: String) throws -> String {
        guard let folder = try pool.targetPath else { throw Self.notAFolder }
        return "\(folder)/\(Self.nvramName(machine))"
    }

    static func nvramName(_ machine: String) -> String { "\(machine)+nvram.fd" }

    /// Capacity of a base image's disk, in bytes.
    func capacity(ofBase digest: String) throws -> UInt64 {
        try pool.volume(named: Self.basePrefix(digest) + ".qcow2")?.info.capacity ?? 0
    }

    /// Capacity of a disk in the pool, in bytes.
    func capacity(of path: String) throws -> UInt64 {
        try pool.volume(named: URL(filePath: path).lastPathComponent)?.info.capacity ?? 0
    }

    /// Removes a machine's disks with all layers and checkpoints, and its console log.
    func removeDisk(of machine: String) throws {
        let further = try pool.volumes().filter { $0.name.hasPrefix("\(machine)+") }
        for volume in try layers(of: machine) + checkpoints(of: machine).map(\.volume) + further { try volume.delete() }
        try removeConsole(of: machine)
    }

    func removeConsole(of domain: String) throws { for log in try consoleLogs(of: domain) { try log.delete() } }

    /// A domain's console logs, newest first. libvirt renames a full `NAME.console` to `NAME.console.0`, that one to `NAME.console.1`,
    /// and so on.
    private func consoleLogs(of domain: String) throws -> [StorageVolume] {
        let name = Self.consoleName(domain)
        return try pool.volumes().compactMap { volume -> (age: Int, volume: StorageVolume)? in
            if volume.name == name { return (-1, volume) }
            guard volume.name.hasPrefix(name + "."), let age = Int(volume.name.dropFirst(name.count + 1)) else { return nil }
            return (age, volume)
        }.sorted { $0.age < $1.age }.map(\.volume)
    }

    /// The last 16 KiB of a machine's console logs; nil if there are none.
    func consoleTail(of machine: String) throws -> Data? {
        let limit = 16 << 10
        let logs = try consoleLogs(of: machine)
        guard let newest = logs.first else { return nil }
        let tail = try Self.tail(of: newest, limit)
        // After a rotation, the newest log is nearly empty.
        guard tail.count < limit, logs.count > 1 else { return tail }
        return try Self.tail(of: logs[1], limit - tail.count) + tail
    }

    private static func tail(of log: StorageVolume, _ limit: Int) throws -> Data {
        var tail = Data()
        try log.download { piece in
            tail.append(contentsOf: piece)
            if tail.count > 64 * limit { tail = Data(tail.suffix(limit)) }
            return true
        }
        return Data(tail.suffix(limit))
    }

    /// The path of a machine's console log, next to its disk; nil if the pool is not a folder.
    func consoleLog(of machine: String) throws -> String? { Self.consoleLog(of: machine, inPool: try pool.xml()) }

    /// SELinux lets virtlogd write only to libvirt's own folder, which only root can read. libvirt shows the label of the pool then.
    static func consoleLog(of machine: String, inPool xml: String) -> String? {
        guard let pool = XMLReader(xml), let folder = pool.text(at: "/pool/target/path") else { return nil }
        let isLabelled = pool.text(at: "/pool/target/permissions/label") != nil
        return "\(isLabelled ? "/var/log/libvirt/qemu" : folder)/\(consoleName(machine))"
    }

    /// Rescans the pool's folder for files that libvirt did not create.
    ///
    /// Retries while libvirt refuses, because a volume is being created in the pool, perhaps for another machine.
    static func refresh(_ pool: StoragePool) throws {
        for attempt in 1... {
            do throws(LibvirtError) { return try pool.refresh() } catch {
                guard error.isPoolBusy, attempt < 600 else { throw error }
                usleep(50_000)
            }
        }
    }

    /// Gives libvirt access to the files in a folder for the duration of the body.
    ///
    /// - Parameters:
    ///   - name: of the storage pool that exists meanwhile.
    ///   - builds: whether to create the folder.
    static func withFolder<Value>(
        _ path: String, named name: String, mode: String, builds: Bool, _ connection: Connection,
        _ body: (StoragePool) throws -> Value
    ) throws -> Value {
        // An interrupted call may have left it.
        try connection.storagePool(named: name)?.destroy()
        let pool = try connection.createStoragePool(
            xml: """
                <pool type='dir'>
                  <name>\(XMLText.escape(name))</name>
                  <target><path>\(XMLText.escape(path))</path><permissions><mode>\(mode)</mode></permissions></target>
                </pool>
                """, builds: builds)
        defer { try? pool.destroy() }
        return try body(pool)
    }

    static let notAFolder = MachineError.failed("the storage pool \"\(name)\" is not a folder")

    func checkRoom(_ bytes: UInt64) throws {
        // libvirt knows the free space as of its last refresh.
        if try pool.info.available <= bytes { try Self.refresh(pool) }
        let available = try pool.info.available
        guard available > bytes else {
            throw MachineError.failed(
                "no space for disks: \((try? pool.targetPath) ?? Self.name) has \(available >> 20) MiB left and "
                    + "\(bytes >> 20) MiB are needed. Free some space, or remove machines with \"\(Program.name) rm\"")
        }
    }

    private static func basePrefix(_ digest: String) -> String { "base-\(digest)" }
    private static func consoleName(_ machine: String) -> String { "\(machine).console" }
    private static func seedName(_ machine: String) -> String { "\(machine)+seed.iso" }
    private static func diskName(_ machine: String) -> String { "\(machine).qcow2" }

    private static func folder(_ connection: Connection) throws -> String {
        try connection.uri.hasSuffix("/session")
            ? NSHomeDirectory() + "/.local/share/libvirt/images/\(name)" : "/var/lib/libvirt/images/\(name)"
    }

    static func size(of file: URL) throws -> UInt64 {
        let attributes = try FileManager.default.attributesOfItem(atPath: file.path)
        return (attributes[.size] as? UInt64) ?? 0
    }

    static func xml(
        name: String, bytes: UInt64, format: String, backing: String? = nil, mode: String,
        owner: (user: UInt32, group: UInt32)? = nil
    ) -> String {
        let layer = backing.map {
            "<backingStore><path>\(XMLText.escape($0))</path><format type='qcow2'/></backingStore>"
        }
        let owner = owner.map { "<owner>\($0.user)</owner><group>\($0.group)</group>" }
        // In the format before 1.1, libvirt's former default, a disk upon another one does not shrink when the guest discards blocks.
        let version = format == "qcow2" ? "<compat>1.1</compat>" : ""
        return """
            <volume>
              <name>\(XMLText.escape(name))</name>
              <capacity unit='B'>\(bytes)</capacity>
              <allocation>0</allocation>
              <target><format type='\(format)'/><permissions><mode>\(mode)</mode>\(owner ?? "")</permissions>\(version)</target>
              \(layer ?? "")
            </volume>
            """
    }
}

/// Disk layers and checkpoints of machines. All calls block.
///
/// A machine's first layer is `NAME.qcow2`. Each checkpoint freezes the current layer and adds `NAME~NUMBER.qcow2` on top; each
/// rewind adds such a layer to a frozen one. A checkpoint is a volume `NAME~CHECKPOINT.KIND`, which leads to its layers. Machine names
/// cannot contain `~`. Further disks have layers and `.off` disks under their own names (``MachineDisk``).
extension DiskPool {
    private static let mark = "~"

    /// One machine's part of a checkpoint.
    struct Checkpoint {
        enum Kind: String, CaseIterable {
            /// The domain XML. The machine's folder has the memory that differs from the template's.
            case changes = ".domain"
            /// The domain XML and the whole memory, as libvirt saves them. Remote hosts and former releases write these.
            case whole = ".memory"
            /// An empty disk upon the frozen layer of a machine that was off.
            case off = ".off"
        }

        var name: String
        var volume: StorageVolume
        var kind: Kind

        /// Parses the name of a volume.
        init?(_ volume: StorageVolume) {
            guard let kind = Kind.allCases.first(where: { volume.name.hasSuffix($0.rawValue) }),
                let mark = volume.name.firstRange(of: DiskPool.mark)
            else { return nil }
            (name, self.volume, self.kind) = (String(volume.name[mark.upperBound...].dropLast(kind.rawValue.count)), volume, kind)
        }

        /// The domain of a machine that was on.
        func xml(_ connection: Connection) throws -> String {
            kind == .whole
                ? try connection.savedDomainXML(in: volume.path) : String(decoding: try volume.contents(), as: UTF8.self)
        }
    }

    /// The layers of a machine's disk, oldest first.
    func layers(of machine: String) throws -> [StorageVolume] {
        try pool.volumes().compactMap { volume in Self.number(ofLayer: volume.name, of: machine).map { ($0, volume) } }
            .sorted { $0.0 < $1.0 }.map(\.1)
    }

    /// The path of the disk below each layer of a machine's disk, by the layer's path.
    func backingPaths(of machine: String) throws -> [String: String?] {
        Dictionary(uniqueKeysWithValues: try layers(of: machine).map { (try $0.path, try $0.backingPath) })
    }

    /// The bytes on disk of a volume.
    func allocation(ofVolumeAt path: String) throws -> UInt64 {
        try pool.volume(named: URL(filePath: path).lastPathComponent)?.info.allocation ?? 0
    }

    func checkpoints(of machine: String) throws -> [Checkpoint] {
        try pool.volumes().filter { $0.name.hasPrefix(machine + Self.mark) }.compactMap(Checkpoint.init)
    }

    func checkpoint(_ name: String, of machine: String) throws -> Checkpoint? {
        try checkpoints(of: machine).first { $0.name == name }
    }

    /// The checkpoints of all machines that were on.
    func runningCheckpoints() throws -> [Checkpoint] { try pool.volumes().compactMap(Checkpoint.init).filter { $0.kind != .off } }

    static func checkpointName(_ name: String, _ kind: Checkpoint.Kind, of machine: String) -> String {
        machine + mark + name + kind.rawValue
    }

    /// Records a checkpoint of a machine that is off.
    ///
    /// - Parameter layer: path of the machine's current layer, which nothing may write to from now on.
    func createCheckpoint(_ name: String, ofStopped machine: String, upon layer: String) throws {
        _ = try pool.createVolume(
            xml: Self.xml(
                name: Self.checkpointName(name, .off, of: machine), bytes: try capacity(of: layer), format: "qcow2",
                backing: layer,
                mode: "0600"))
    }

    func nextLayerName(of machine: String) throws -> String {
        let last = try layers(of: machine).last.flatMap { Self.number(ofLayer: $0.name, of: machine) } ?? 0
        return "\(machine)\(Self.mark)\(last + 1).qcow2"
    }

    /// Adds a layer on top of a frozen one and returns its path.
    func createLayer(of machine: String, upon below: String) throws -> String {
        try checkRoom(1 << 28)
        let xml = Self.xml(
            name: try nextLayerName(of: machine), bytes: try capacity(of: below), format: "qcow2", backing: below, mode: "0600")
        return try pool.createVolume(xml: xml).path
    }

    /// Removes the layers of a machine that nothing depends on.
    ///
    /// - Parameter needed: paths of the current layer and of the layers that belong to checkpoints.
    func removeLayers(of machine: String, except needed: Set<String>) throws {
        var left = try layers(of: machine).map { (volume: $0, path: try $0.path, backing: try $0.backingPath) }
        while true {
            let required = needed.union(left.compactMap(\.backing))
            let unused = left.filter { !required.contains($0.path) }
            guard !unused.isEmpty else { return }
            for layer in unused { try layer.volume.delete() }
            left.removeAll { !required.contains($0.path) }
        }
    }

    private static func number(ofLayer name: String, of machine: String) -> Int? {
        if name == diskName(machine) { return 0 }
        guard name.hasPrefix(machine + mark), name.hasSuffix(".qcow2") else { return nil }
        return Int(name.dropFirst(machine.count + mark.count).dropLast(".qcow2".count))
    }
}

/// Swarmd disks in the storage pool. All calls block.
extension DiskPool {
    private static func name(ofSwarmd digest: String) -> String { "\(SharedSwarmd.prefix)\(digest).img" }
    private static func marker(ofSwarmd digest: String) -> String { "\(SharedSwarmd.prefix)\(digest).complete" }

    /// Returns the swarmd disk with this digest; nil if it is missing or incomplete.
    func swarmdVolume(_ digest: String) throws -> SwarmdVolume? {
        guard try pool.volume(named: Self.marker(ofSwarmd: digest)) != nil,
            let volume = try pool.volume(named: Self.name(ofSwarmd: digest))
        else { return nil }
        return SwarmdVolume(digest: digest, path: try volume.path)
    }

    /// Uploads a swarmd disk.
    ///
    /// A marker volume is written last, so that an interrupted upload is recognised and repeated.
    func addSwarmdVolume(_ digest: String, from file: URL) throws -> SwarmdVolume {
        try checkRoom(try Self.size(of: file))
        let volume = try pool.upload(file, as: Self.name(ofSwarmd: digest), mode: "0644")
        _ = try pool.createVolume(
            xml: Self.xml(name: Self.marker(ofSwarmd: digest), bytes: 1, format: "raw", mode: "0644"))
        return SwarmdVolume(digest: digest, path: try volume.path)
    }

    /// Digests of all swarmd programs that are complete, as a disk or in a folder.
    func swarmdDigests() throws -> [String] {
        let digests = try pool.volumes().map(\.name).compactMap { name -> String? in
            let parts = name.split(separator: ".")
            guard name.hasPrefix(SharedSwarmd.prefix), parts.count == 2, ["complete", "uploaded"].contains(parts[1]) else {
                return nil
            }
            return String(parts[0].dropFirst(SharedSwarmd.prefix.count))
        }
        return Set(digests).sorted()
    }

    /// Bytes on disk, and the creation time if libvirt reports it.
    func swarmdVolumeSize(_ digest: String) throws -> (size: UInt64, created: Date?) {
        let shared = try SharedSwarmd(digest: digest, pool: self).file
        guard let volume = try pool.volume(named: Self.name(ofSwarmd: digest)) else { return shared ?? (0, nil) }
        let created = Double(try volume.modified).map { Date(timeIntervalSince1970: $0) }
        return (try volume.info.allocation + (shared?.size ?? 0), created)
    }

    /// Removes a swarmd disk if it exists.
    func removeSwarmdVolume(_ digest: String) throws {
        try pool.volume(named: Self.marker(ofSwarmd: digest))?.delete()
        try pool.volume(named: Self.name(ofSwarmd: digest))?.delete()
    }

    /// Uploads the note that marks other volumes as complete, once those are on the disk.
    func uploadNote(_ file: URL, as name: String, mode: String) throws {
        // Only QEMU's account may open the volumes, and libvirt cannot flush one.
        sync()
        try pool.upload(file, as: name, mode: mode)
    }
}

extension StoragePool {
    /// Uploads a file as a volume, in place of an existing one. A part of it never remains after a failure.
    @discardableResult
    func upload(_ file: URL, as name: String, format: String = "raw", mode: String) throws -> StorageVolume {
        try volume(named: name)?.delete()
        let volume = try createVolume(
            xml: DiskPool.xml(name: name, bytes: try DiskPool.size(of: file), format: format, mode: mode))
        do { try volume.upload(from: file.path) } catch {
            try? volume.delete()
            throw error
        }
        return volume
    }
}
