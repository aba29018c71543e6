import Foundation
import LabFile

/// A saved state of all machines of a lab. The fleet stores memory, devices and disks; this is the lab's record of it.
public struct Checkpoint: Codable, Sendable, Equatable {
    public struct Machine: Codable, Sendable, Equatable {
        public var name: String
        /// Differs from ``FleetMachine/id`` if the machine was recreated since.
        public var id: String?

        public init(_ name: String, id: String? = nil) {
            self.name = name
            self.id = id
        }
    }

    /// The position of the run that created the checkpoint.
    public struct Progress: Codable, Sendable, Equatable {
        /// The last finished step, starting at 1; 0 before the first step.
        public var step: Int
        /// The name of that step; empty before the first.
        public var name: String
        /// Variables captured so far.
        public var captured: [String: String]
        /// The saved shell state of host steps.
        public var session: String?

        public init(step: Int, name: String, captured: [String: String] = [:], session: String? = nil) {
            self.step = step
            self.name = name
            self.captured = captured
            self.session = session
        }

        /// Before the first step.
        public static let start = Progress(step: 0, name: "")
    }

    public var name: String
    public var created: Date
    /// The ``Fleet/processor`` that has run the machines.
    public var processor: String?
    public var machines: [Machine]
    /// Nil if no run created the checkpoint.
    public var progress: Progress?
    /// Nil if there was no swarm with an available manager.
    public var swarm: SwarmHealth?
    /// The faults in force, which are part of the machines' state; nil in checkpoints of older versions.
    var faults: [ActiveFault]?
    /// The machines that ran, but whose engines did not answer; nil in checkpoints of older versions.
    var unresponsive: [String]?
    /// The name in the fleet, if that is not ``name``, because the checkpoint was saved beside the one that it has replaced.
    var fleetName: String?
    /// The text of the lab file that the run has followed; nil if that is the lab's ``LabState/source``.
    var source: String?
    /// The digests of the files that the finished steps name, by their paths; nil in checkpoints of older versions.
    var files: [String: String]?
    /// The lab's ``LabState/provisioning``; nil in checkpoints of older versions, until it changes.
    var provisioning: [String: String]?
    /// The stages that the machines have completed; nil until the lab's ``LabState/stages`` change.
    var stages: [SetupStage]?
    /// At a restart point: the services and nodes of the tasks that write to their node's disk.
    var mountedNodes: [String]?
    /// False while the checkpoint is being created or removed, and after an interruption of either.
    public var isComplete: Bool

    public init(
        name: String, created: Date = Date(), machines: [Machine], progress: Progress? = nil, swarm: SwarmHealth? = nil,
        isComplete: Bool = false
    ) {
        self.name = name
        self.created = created
        self.machines = machines
        self.progress = progress
        self.swarm = swarm
        self.isComplete = isComplete
    }

    /// The name under which the fleet stores memory and disks.
    var storedName: String { fleetName ?? name }

    /// True for the checkpoint of a ``SetupStage``, which users do not see.
    var isStage: Bool { name.wholeMatch(of: #/cache-[0-9a-f]{12}/#) != nil }

    /// True for the checkpoint from which light machines are reset, which users do not see either.
    var isRestartPoint: Bool { name.wholeMatch(of: #/restart-[0-9a-f]{12}/#) != nil }

    static func newStageName() -> String { "cache-" + randomSuffix() }

    static func newRestartPointName() -> String { "restart-" + randomSuffix() }

    private static func randomSuffix() -> String { UUID().uuidString.suffix(12).lowercased() }

    static func name(beforeStep number: Int) -> String { "step-\(number)" }
}
