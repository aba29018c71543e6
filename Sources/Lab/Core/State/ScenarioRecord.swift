import LabFile

/// The completed steps of a scenario, with one key for all of them.
struct ScenarioRecord: Codable, Sendable, Equatable {
    var progress = ScenarioProgress.start
    var key = StepKey()
    /// The names of the steps, by which aliases refer to them.
    var names: [String] = []

    static func input(forStep number: Int) -> String { "step \(number)" }

    static func input(forConstant name: String) -> String { "the constant \(name)" }

    /// Returns a key that matches only the records of one run.
    ///
    /// Nothing observes the steps of a scenario, so they may have any input, such as the build context of an image. Another run
    /// therefore reuses their results only if the user asks for that.
    static func key(ofRun id: String) -> StepKey {
        var key = StepKey()
        key.addPossible("the run", id)
        return key
    }

    func isFrom(run id: String) -> Bool { Self.key(ofRun: id).changes(since: key, among: .possible).isEmpty }
}

extension ScenarioRecord {
    /// Records the steps of a topology up to a position.
    ///
    /// - Parameter files: the digests of the files that these steps name, by absolute path.
    init(_ progress: ScenarioProgress, of topology: Topology, files: [String: String], run: String) {
        let steps = topology.steps.prefix(max(0, progress.step))
        self.init(progress: progress, key: Self.key(ofRun: run), names: steps.map(\.name))
        for (number, step) in zip(1..., steps) { key.add(step, number: number) }
        for name in Set(steps.flatMap(\.references)) {
            if let value = topology.variables[name] { key.add(Self.input(forConstant: name), value) }
        }
        for (path, digest) in files { key.add(path, digest) }
    }
}

extension StepKey {
    mutating func add(_ step: Step, number: Int) {
        add(ScenarioRecord.input(forStep: number), step.effect.joined(separator: "\0"))
    }
}
