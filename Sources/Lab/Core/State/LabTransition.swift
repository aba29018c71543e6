/// A change of a lab's stored state. ``LabStore/record(_:for:)`` is the only way to make one.
enum LabTransition: Sendable {
    /// The description of a lab that is coming up.
    struct Definition: Sendable {
        var file: String
        var source: String
        var settings: LabSettings
        var lifetime: LabState.Lifetime
        var machines: [String]
        var machineSettings: [String: [String: String]]
        var unprovisioned: [String] = []
    }

    // MARK: Machines

    /// Precedes the creation of machines, so that `lab down` can remove them after a crash.
    case upStarted(Definition)
    /// The machines run, and have formed their swarm.
    case machinesReady
    /// The set-up or a rewind has finished.
    case labReady
    /// - Parameter leftovers: the new machines that could not be removed.
    case upRolledBack(to: LabState, leftovers: [String])
    case machineAdded(String)
    /// Precedes the removal of all machines, which ends their snapshots.
    case removalStarted
    /// Ends the history. Until then, an interruption leaves machines that still hold their steps.
    case removalFinished
    case settingsChanged(LabSettings)
    case loginsChanged(LoginKey?)
    case suspensionChanged(Suspension?)
    /// Precedes `lab provision`, with the settings that the machines have.
    case provisioningStarted([String: [String: String]])
    /// Sets the digest of a machine's provisioning.
    case provisioningChanged(machine: String, digest: String?)
    case provisioningFinished(machine: String)

    // MARK: Steps

    case setupStepStarted
    case stepCompleted(StepRecord)
    case scenarioStopped(ScenarioRecord, Drift)
    /// Raises the drift to at least this level.
    case drifted(Drift)
    /// The user has chosen the current state as the start of a run, whatever tests have done to it.
    case baselineAdopted

    // MARK: Snapshots

    case snapshotStarted(Snapshot)
    /// Replaces a snapshot of the same name. The lifetime is that of the command: a user who saves an abandoned lab keeps it.
    case snapshotFinished(Snapshot, LabState.Lifetime)
    case snapshotsExpired(names: [String])
    /// The fleet no longer has the data of incomplete snapshots with this stored name.
    case snapshotRemoved(storedName: String)
    case rewindStarted(Snapshot)
    /// The machines are back, but their swarm has not recovered yet.
    case machinesRestored(Snapshot)

    // MARK: Cache

    case parkingStarted
    case unparkingStarted(Definition, CachedLab, Snapshot)
}
