import Foundation
import LabFile

/// A saved state of all machines of a lab. The fleet stores memory, devices and disks; this is the lab's record of it.
public struct Snapshot: Codable, Sendable, Equatable {
    public enum Kind: String, Codable, Sendable {
        /// A checkpoint that the user has requested.
        case manual
        /// A checkpoint that a `checkpoint` step has created.
        case declared
        /// The checkpoint before a step, for `--from`, resets and the undo of lessons.
        case step
        /// The disks from which a reset reboots machines that cannot save their memory.
        case restart
        /// The result of a step before the scenario, for the next start of the lab.
        case cache

        /// True for the kinds that users see, and call checkpoints.
        var isCheckpoint: Bool { [.manual, .declared, .step].contains(self) }
    }

    public struct Machine: Codable, Sendable, Equatable {
        public var name: String
        /// Differs from ``FleetMachine/id`` if the machine was recreated since.
        public var id: String?

        public init(_ name: String, id: String? = nil) {
            self.name = name
            self.id = id
        }
    }

    public var name: String
    public var kind: Kind
    /// The name under which the fleet stores memory and disks. Several snapshots may share them.
    var storedName: String
    public var created = Date()
    public var machines: [Machine]
    /// The position and the keys of the steps that the machines hold.
    var history = History()
    /// The ``HostSupport/processor`` that has run the machines.
    var processor: String?
    /// Nil if there was no swarm with an available manager.
    var swarm: RecoveryTarget?
    /// The faults in force, which are part of the machines' state.
    var faults: [ActiveFault] = []
    /// The machines that ran, but whose engines did not respond.
    var unresponsive: [String] = []
    /// The lab's ``LabState/provisioning``; empty if that was not recorded yet.
    var provisioning: [String: String] = [:]
    /// For ``Kind/restart``: the services and nodes of the tasks that write to their node's disk.
    var mountedNodes: [String]?
    /// For ``Kind/cache``: why the step had to run.
    var missReason: String?
    /// False while the snapshot is being created or removed, and after an interruption of either.
    var isComplete = false

    /// The position from which a run can continue; nil unless a run has created the snapshot.
    public var progress: ScenarioProgress? { [.manual, .cache].contains(kind) ? nil : history.scenario.progress }

    static func name(beforeStep number: Int) -> String { "step-\(number)" }

    /// Returns a name that no other snapshot has.
    static func uniqueName(for kind: Kind) -> String { "\(kind.rawValue)-\(UUID().uuidString.suffix(12).lowercased())" }
}
