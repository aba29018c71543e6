import Foundation
import LabFile

/// The saved state of a lab that is up, in `<store>/labs/NAME.json`.
public struct LabState: Codable, Sendable, Equatable {
    public var name: String
    public var file: String
    /// The text of the lab file when the lab came up, in case the file disappears.
    public var source: String
    public var settings: LabSettings
    /// True if a test command or a script has had the machines.
    var hasRunTests = false
    /// The machines that `lab down` removes. Recorded before they are created.
    public var machines: [String]
    public var created: Date
    /// False during `lab up`, and after an interrupted one.
    public var isComplete: Bool
    /// True if the run that has created the lab removes it at its end. If it is killed, the next run does.
    public var isTemporary = false
    /// In order of creation, including incomplete ones.
    public var checkpoints: [Checkpoint]
    /// Set before the machines are suspended, and cleared after they have resumed.
    public var suspension: Suspension?
    /// The settings with which each machine was created, as ``MachineSettingsRecord`` describes them. Nil in files of former releases.
    var machineSettings: [String: [String: String]]?
    /// The machines whose own scripts have not run yet. Recorded before they are created.
    var unprovisioned: [String] = []
    /// Nil until the machines can log in to each other.
    var logins: LoginKey?
    /// The machines, and then each finished step of the set-up.
    var stages: [SetupStage] = []
    /// True while the machines move into the cache or out of it. After an interruption, they can only be removed.
    var isInTransit = false

    public init(
        name: String, file: String, source: String, settings: LabSettings = LabSettings(),
        machines: [String] = [], created: Date = Date(), isComplete: Bool = false, checkpoints: [Checkpoint] = [],
        suspension: Suspension? = nil
    ) {
        self.name = name
        self.file = file
        self.source = source
        self.settings = settings
        self.machines = machines
        self.created = created
        self.isComplete = isComplete
        self.checkpoints = checkpoints
        self.suspension = suspension
    }

    /// Accepts files of older versions, which have fewer keys.
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: CodingKeys.self)
        name = try values.decode(String.self, forKey: .name)
        file = try values.decode(String.self, forKey: .file)
        source = try values.decode(String.self, forKey: .source)
        settings = try values.decodeIfPresent(LabSettings.self, forKey: .settings) ?? StoredLabSettings(from: decoder).migrated
        // Without a record, a test may have changed the machines.
        hasRunTests = try values.decodeIfPresent(Bool.self, forKey: .hasRunTests) ?? true
        machines = try values.decode([String].self, forKey: .machines)
        created = try values.decode(Date.self, forKey: .created)
        isComplete = try values.decode(Bool.self, forKey: .isComplete)
        isTemporary = try values.decodeIfPresent(Bool.self, forKey: .isTemporary) ?? false
        checkpoints = try values.decodeIfPresent([Checkpoint].self, forKey: .checkpoints) ?? []
        suspension = try values.decodeIfPresent(Suspension.self, forKey: .suspension)
        machineSettings = try values.decodeIfPresent([String: [String: String]].self, forKey: .machineSettings)
        unprovisioned = try values.decodeIfPresent([String].self, forKey: .unprovisioned) ?? []
        logins = try values.decodeIfPresent(LoginKey.self, forKey: .logins)
        stages = try values.decodeIfPresent([SetupStage].self, forKey: .stages) ?? []
        isInTransit = try values.decodeIfPresent(Bool.self, forKey: .isInTransit) ?? false
    }

    /// The key of the provisioning in ``machineSettings``.
    static let provisionKey = "provision"

    /// The digest of the provisioning that each machine has.
    var provisioning: [String: String] {
        get { machineSettings?.compactMapValues { $0[Self.provisionKey] } ?? [:] }
        set {
            for (machine, digest) in newValue { machineSettings?[machine]?[Self.provisionKey] = digest }
        }
    }

    /// Returns true if the lab came up from this file, under any of its paths.
    func isFrom(_ other: URL) -> Bool {
        URL(filePath: file).resolvingSymlinksInPath().path == other.resolvingSymlinksInPath().path
    }

    /// True if only the command that holds the lab's lock has a use for it.
    public var isAbandonedIfUnlocked: Bool { isTemporary || isInTransit }

    /// Takes the text of an edited lab file. The checkpoints of runs keep the text that their steps came from.
    mutating func replaceSource(by text: String) {
        guard text != source else { return }
        for index in checkpoints.indices where checkpoints[index].progress != nil {
            checkpoints[index].source = checkpoints[index].source ?? source
        }
        source = text
    }

    /// Replaces the record of completed set-up steps. Each checkpoint keeps the record that matches its machines.
    mutating func replaceStages(by new: [SetupStage]) {
        guard new != stages else { return }
        for index in checkpoints.indices where !checkpoints[index].isStage {
            checkpoints[index].stages = checkpoints[index].stages ?? stages
        }
        stages = new
    }

    /// Returns the stages that the machines in a checkpoint have completed.
    func stages(in checkpoint: Checkpoint) -> [SetupStage] {
        guard let index = stages.firstIndex(where: { $0.checkpoint == checkpoint.name }) else {
            return checkpoint.stages ?? stages
        }
        return Array(stages[...index])
    }

    /// Returns the number of set-up steps that the machines in a checkpoint have completed.
    func setupSteps(in checkpoint: Checkpoint) -> Int { stages(in: checkpoint).dropFirst().count }

    /// The complete checkpoint with this name.
    public func checkpoint(_ name: String) -> Checkpoint? { checkpoints.first { $0.name == name && $0.isComplete } }

    /// Reads the topology from the lab file, or from ``source`` if the file is missing, invalid or of another lab.
    public func topology() throws -> Topology {
        if let (topology, _, _) = try? TopologyReader.read(file: URL(filePath: file)), topology.name == name { return topology }
        let (topology, diagnostics) = TopologyReader.read(source)
        guard let topology else { throw InvalidLabFile(file: file, diagnostics: diagnostics) }
        return topology
    }
}

/// The key with which the machines of a lab log in to each other.
struct LoginKey: Codable, Sendable, Equatable {
    var privateKey: String
    var publicKey: String
    /// The names that the machines know.
    var names: Set<String> = []
    /// The IDs of these machines.
    var machines: Set<String> = []
    /// The time at which the last machine got them. Older checkpoints do not contain them.
    var date = Date()
}
