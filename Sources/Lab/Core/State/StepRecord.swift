/// A completed step before the scenario: the creation of the machines, or a step of the set-up.
///
/// Records form a tree, like the layers of container images, so that snapshots share the steps that they have in common.
struct StepRecord: Codable, Sendable, Equatable {
    var id = 0
    /// The ``id`` of the previous step; nil for the machines.
    var parent: Int?
    /// The inputs of this step, without those of the earlier ones.
    var key: StepKey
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
}

extension [StepRecord] {
    /// Returns a record and its ancestors, in the order in which their steps ran.
    func chain(endingAt id: Int?) -> [StepRecord] {
        var remaining = Dictionary(map { ($0.id, $0) }) { first, _ in first }
        var chain: [StepRecord] = []
        var next = id
        // Removing each record ends the walk even if a damaged file has a cycle.
        while let id = next, let record = remaining.removeValue(forKey: id) {
            chain.append(record)
            next = record.parent
        }
        return chain.reversed()
    }

    /// Appends a record with a new ID, and returns that.
    mutating func add(_ record: StepRecord, after parent: Int?) -> Int {
        var record = record
        record.id = (map(\.id).max() ?? 0) &+ 1
        record.parent = parent
        append(record)
        return record.id
    }
}
