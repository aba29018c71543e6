/// The policy for removing snapshots that `lab` has taken by itself. Only the user removes the other kinds.
enum Retention {
    /// A run starts on a lab that is up, and may change it in ways that a reboot from its earlier disks would lose.
    case newRun
    /// A run takes a new series of checkpoints, from another state than the last series.
    case newSeries
    /// The provisioning runs again, and a reset must not undo it.
    case provisioning
    /// A learner has discarded the work after this step.
    case undo(toStep: Int)
    /// A lesson has saved the machines' memory. The first snapshot and the two newest stay, because each takes much disk space.
    case exerciseSaved
    /// The lab has resumed from the cache, and is about to add a version of its set-up. This many earlier versions stay.
    case newCacheVersion(keeping: Int)

    /// Returns the snapshots that expire on this occasion.
    func expired(in state: LabState) -> [Snapshot] {
        func snapshots(_ kinds: Snapshot.Kind...) -> [Snapshot] {
            state.snapshots.filter { $0.isComplete && kinds.contains($0.kind) }
                .sorted { $0.history.scenario.progress.step < $1.history.scenario.progress.step }
        }
        switch self {
        case .newRun: return snapshots(.restart)
        case .newSeries: return snapshots(.step)
        case .provisioning: return snapshots(.step, .restart)
        case .undo(let step): return snapshots(.step).filter { $0.history.scenario.progress.step > step }
        case .exerciseSaved: return snapshots(.step).dropFirst().dropLast(2)
        case .newCacheVersion(let count):
            let others = state.cached.versions.filter { $0.last?.id != state.history.lastRecord }
            let kept = Set<Int?>((state.chain + others.prefix(count).joined()).map(\.id))
            return snapshots(.cache).filter { !kept.contains($0.history.lastRecord) }
        }
    }
}
