import Foundation

/// A machine that was frozen after its first boot, when its engine had started. New machines are forked from it.
///
/// Its files in libvirt's storage pool are `template-DIGEST.qcow2` (disk layer), `.ram` and `.pages` (shared memory and its digests), `.state`
/// (processors, devices, and memory that is not shared) and `.json` (this type, written last).
public struct MachineTemplate: Codable, Sendable, Equatable {
    /// The first 12 hexadecimal digits of the SHA-256 of everything that the template depends on.
    public var digest: String
    /// Digest of the guest image.
    public var image: String
    public var memoryMiB: Int
    public var cpus: Int
    /// True if forks map the template's memory copy-on-write; false if each fork loads a copy.
    public var sharesMemory: Bool
    /// Digest of the swarmd disk; nil if machines do not run swarmd.
    public var swarmdDigest: String?
    /// The engine's `daemon.json`; nil if the release that built the template wrote none.
    var daemonFile: String?
    /// The ``TemplateRecipe/hypervisor``; nil if the release that built the template recorded none.
    var hypervisor: String?
    public var created: Date
    /// Hexadecimal SHA-256 of the state file.
    var stateDigest: String
    /// Modification times of the files, as libvirt reports them. A later modification means damage.
    var diskModified: String
    var memoryModified: String?
    var stateModified: String
    /// Bytes on disk.
    public internal(set) var size: UInt64 = 0
    /// Names of the disks that are based on the template: machines and their layers.
    public internal(set) var users: [String] = []

    enum CodingKeys: String, CodingKey {
        case digest, image, memoryMiB, cpus, sharesMemory, daemonFile, hypervisor, created, stateDigest, diskModified,
            memoryModified,
            stateModified
        case swarmdDigest = "swarmd"
    }

    /// Returns true if no machine uses this template, and a newer one shows that the hypervisor has changed since.
    func isOutdated(by newer: MachineTemplate) -> Bool { users.isEmpty && hypervisor != nil && hypervisor != newer.hypervisor }

    /// False if `SWARMLAB_TEMPLATE_MEMORY=copied` disables shared memory.
    static var mayShareMemory: Bool {
        ProcessInfo.processInfo.environment["SWARMLAB_TEMPLATE_MEMORY"] != "copied"
    }
}
