/// A lab after its machines have come up, or after a step of its set-up.
struct SetupStage: Codable, Sendable, Equatable {
    /// The inputs of this stage, without those of the earlier ones.
    var key: StageKey
    /// Nil unless the step ran on the host.
    var observed: ObservedFiles?
    /// The IDs of the machines that `lab up` has created.
    var machines: [String] = []
    /// The variables that the set-up has captured so far.
    var captured: [String: String] = [:]
    /// The saved shell state of host steps.
    var session = ""
    /// The names of the images that were loaded for the lab so far.
    var loadedImages: [String] = []
    var logins: LoginKey?
    /// The name of the checkpoint from which the lab can resume here; nil if the stage is not cached.
    var checkpoint: String?
}

/// The content of an entry of the cache, besides its machines.
struct CachedLab: Codable, Sendable {
    /// Each has a checkpoint. The first one is that of the machines.
    var stages: [SetupStage]
    var checkpoints: [Checkpoint]

    static let fileName = "lab.json"
}
