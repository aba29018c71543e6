/// The kinds of flaws that a report names. The worst comes first, and the raw values are those of the JSON report.
enum CauseKind: String, Sendable, CaseIterable {
    case lostVolume, sharedVolume, lostWrites, failedCheck, down, failedRelease, blockedUpdate, brokenRelease, outsideData
    case rolloutOutage, restartOutage, nodeOutage, dependentCheck, unhealthy, killed, missingImage, boundToNode
}
