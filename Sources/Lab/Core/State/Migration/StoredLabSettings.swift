import MachineModel

/// Reads the settings from a lab state that has a top-level key for each, as 9c9f9315 and earlier releases wrote it.
struct StoredLabSettings: Decodable {
    private let source: String
    private let orchestrator: Orchestrator
    private let isLight: Bool?
    private let hasShortTimers: Bool?
    private let engineVersion: String?
    private let system: String?
    private let seed: Int?
    private let allowed: [Allowance]?

    var migrated: LabSettings {
        var settings = LabSettings()
        settings.origin = isGenerated ? .composeFile : .labFile
        settings.orchestrator = orchestrator
        settings.isLight = isLight ?? false
        settings.isFaithful = hasShortTimers != true
        settings.engineVersion = engineVersion
        settings.system = system
        settings.seed = seed
        settings.allowed = allowed
        return settings
    }

    /// True if the source has one of the two forms that `lab try` generated.
    private var isGenerated: Bool {
        source.wholeMatch(of: #/name: "[^"]+"\n(managers: \d+\nworkers: \d+\n|machines:\n  "[^"]+":.*\n( .*\n)*)/#) != nil
    }
}
