internal import CLibvirt
import Glibc

extension Domain {
    /// Data that is removed together with a domain's definition.
    public struct UndefineOptions: OptionSet, Sendable {
        /// The flags of `virDomainUndefineFlagsValues`.
        public var rawValue: UInt32
        public init(rawValue: UInt32) { self.rawValue = rawValue }

        /// The saved memory. Without this option, its existence is an error.
        public static let managedSave = UndefineOptions(rawValue: VIR_DOMAIN_UNDEFINE_MANAGED_SAVE.rawValue)
        /// libvirt's records of snapshots. Without this option, their existence is an error.
        public static let snapshotsMetadata = UndefineOptions(rawValue: VIR_DOMAIN_UNDEFINE_SNAPSHOTS_METADATA.rawValue)
        /// libvirt's records of checkpoints. Without this option, their existence is an error.
        public static let checkpointsMetadata = UndefineOptions(rawValue: VIR_DOMAIN_UNDEFINE_CHECKPOINTS_METADATA.rawValue)
        /// The firmware's variables. Without this option, their existence is an error.
        public static let nvram = UndefineOptions(rawValue: VIR_DOMAIN_UNDEFINE_NVRAM.rawValue)
        public static let everything: UndefineOptions = [.managedSave, .snapshotsMetadata, .checkpointsMetadata, .nvram]
        /// Leaves the file with the firmware's variables, like a disk.
        public static let keepingNVRAM = UndefineOptions(rawValue: VIR_DOMAIN_UNDEFINE_KEEP_NVRAM.rawValue)
        public static let everythingButNVRAM = everything.subtracting(.nvram).union(.keepingNVRAM)
    }

    /// Starts the domain, from its saved memory if it has some. Returns when QEMU is running, before the guest has booted.
    /// - Parameter paused: leaves the processors halted until ``resume()``.
    /// - Throws: ``LibvirtError/Code/operationInvalid`` if the domain is already running.
    public func start(paused: Bool = false) throws(LibvirtError) {
        try change(
            virDomainCreateWithFlags(handle, paused ? VIR_DOMAIN_START_PAUSED.rawValue : 0), done: [.operationInvalid],
            "start domain \(name)")
    }

    /// Starts QEMU without running the guest. libvirt stops it again when the connection ends.
    public func startHalted() throws(LibvirtError) {
        let flags = VIR_DOMAIN_START_PAUSED.rawValue | VIR_DOMAIN_START_AUTODESTROY.rawValue
        try change(virDomainCreateWithFlags(handle, flags), done: [.operationInvalid], "start domain \(name)")
    }

    /// Requests a shutdown through the guest agent or else the power button, and returns immediately. ``state()`` shows when the guest is
    /// off.
    public func shutdown() throws(LibvirtError) {
        try change(
            virDomainShutdownFlags(handle, VIR_DOMAIN_SHUTDOWN_DEFAULT.rawValue), done: [.operationInvalid],
            "shut down domain \(name)")
    }

    /// Powers the domain off immediately. A transient domain disappears.
    public func destroy() throws(LibvirtError) {
        try change(virDomainDestroyFlags(handle, 0), done: [.operationInvalid, .noDomain], "stop domain \(name)")
    }

    /// Kills a container's process 1, and thereby all of its processes. Unlike ``destroy()``, it does not ask them to end.
    public func killInit() throws(LibvirtError) {
        try change(
            virDomainSendProcessSignal(handle, 1, VIR_DOMAIN_PROCESS_SIGNAL_KILL.rawValue, 0),
            done: [.operationInvalid, .systemError],
            "kill domain \(name)")
    }

    /// The state of a container's process 1, as libvirt knows it.
    public enum InitProcess: Sendable {
        case running
        /// libvirt knows its ID, but may not signal it.
        case unreachable
        /// It has exited, or the controller has not reported its ID. libvirt then still has that of the container's last run.
        case unknown
    }

    public var initProcess: InitProcess {
        get throws(LibvirtError) {
            do {
                try check(
                    virDomainSendProcessSignal(handle, 1, VIR_DOMAIN_PROCESS_SIGNAL_NOP.rawValue, 0), "signal domain \(name)")
                return .running
            } catch {
                if error.isDaemonAway { throw error }
                return [.operationInvalid, .noDomain].contains(error.code) || error.systemError == ESRCH ? .unknown : .unreachable
            }
        }
    }

    /// Removes the definition. A running domain becomes transient; disks remain.
    public func undefine(_ options: UndefineOptions = .everything) throws(LibvirtError) {
        try change(virDomainUndefineFlags(handle, options.rawValue), done: [.noDomain], "remove domain \(name)")
    }

    public func suspend() throws(LibvirtError) {
        try check(virDomainSuspend(handle), "pause domain \(name)")
    }

    public func resume() throws(LibvirtError) {
        try change(virDomainResume(handle), done: [.operationInvalid], "resume domain \(name)")
    }
}

extension Domain {
    /// Saves the memory to a file on the host and stops the domain.
    public func save(to path: String) throws(LibvirtError) {
        try change(virDomainSave(handle, path), done: [.operationInvalid], "save domain \(name) to \(path)")
    }

    /// Saves the memory to a file that libvirt manages, and stops the domain. The next start continues from there.
    /// - Parameter running: lets the next start resume the domain even if it is paused now.
    public func managedSave(running: Bool = false) throws(LibvirtError) {
        try once { () throws(LibvirtError) in
            try require(virDomainManagedSave(handle, running ? VIR_DOMAIN_SAVE_RUNNING.rawValue : 0), "save domain \(name)")
        } recover: { () throws(LibvirtError) in
            try hasManagedSave ? () : nil
        }
    }

    /// True if ``managedSave(running:)`` has saved memory for the next start. False for drivers that cannot save memory.
    public var hasManagedSave: Bool {
        get throws(LibvirtError) {
            do {
                return try checkBool(virDomainHasManagedSaveImage(handle, 0), "ask whether domain \(name) is saved")
            } catch {
                guard error.code == .noSupport else { throw error }
                return false
            }
        }
    }

    /// Deletes the memory saved by ``managedSave(running:)``, so that the next start boots.
    public func removeManagedSave() throws(LibvirtError) {
        try check(virDomainManagedSaveRemove(handle, 0), "remove the saved memory of domain \(name)")
    }
}

extension Domain {
    /// Saves the domain's memory to a file and adds new layers to its disks, both as of one instant. libvirt keeps no record of
    /// the snapshot.
    ///
    /// A running domain is paused meanwhile; a paused one remains paused.
    /// - Parameters:
    ///   - xml: a `<domainsnapshot>` document with `<memory snapshot='external'>` and external disks.
    ///   - diskOnly: leaves the memory out.
    public func snapshotExternally(xml: String, diskOnly: Bool = false) throws(LibvirtError) {
        var flags = VIR_DOMAIN_SNAPSHOT_CREATE_NO_METADATA.rawValue | VIR_DOMAIN_SNAPSHOT_CREATE_ATOMIC.rawValue
        if diskOnly { flags |= VIR_DOMAIN_SNAPSHOT_CREATE_DISK_ONLY.rawValue }
        let layers = Set(XMLReader(xml)?.texts(at: "/domainsnapshot/disks/disk/source/@file") ?? [])
        try once { () throws(LibvirtError) in
            let snapshot = try require(virDomainSnapshotCreateXML(handle, xml, flags), "take a snapshot of domain \(name)")
            virDomainSnapshotFree(snapshot)
        } recover: { () throws(LibvirtError) in
            let current = XMLReader(try self.xml())?.texts(at: "/domain/devices/disk/source/@file") ?? []
            return !layers.isEmpty && layers.isSubset(of: current) ? () : nil
        }
    }
}

extension Connection {
    /// Restores a domain from a file with saved memory, paused.
    /// - Parameter xml: replaces the saved domain XML. It may only differ in details that the guest cannot see, such as the files
    ///   of its disks.
    public func restoreDomainPaused(from path: String, xml: String) throws(LibvirtError) {
        try change(
            virDomainRestoreFlags(handle, path, xml, VIR_DOMAIN_SAVE_PAUSED.rawValue), done: [.operationInvalid],
            "restore a domain from \(path)")
    }

    /// Returns the domain XML in a file with saved memory.
    public func savedDomainXML(in path: String) throws(LibvirtError) -> String {
        try ownedString(
            virDomainSaveImageGetXMLDesc(handle, path, VIR_DOMAIN_SAVE_IMAGE_XML_SECURE.rawValue), "read \(path)")
    }
}
