import LabFile

/// A position among the `steps` of a lab, with the values that later steps need.
public struct ScenarioProgress: Codable, Sendable, Equatable {
    /// The last finished step, starting at 1; 0 before the first step.
    public var step: Int
    /// The name of that step; empty before the first.
    public var name: String
    /// Variables captured so far.
    public var captured: [String: String]
    /// The saved shell state of host steps; nil continues that of the set-up.
    public var session: String?

    public init(step: Int, name: String, captured: [String: String] = [:], session: String? = nil) {
        self.step = step
        self.name = name
        self.captured = captured
        self.session = session
    }

    /// Before the first step.
    public static let start = ScenarioProgress(step: 0, name: "")
}

extension ScenarioProgress {
    /// Returns the position behind the step with the same name, which may have moved in the lab file.
    func adapted(to steps: [Step]) -> Self {
        guard step > 0, !steps.indices.contains(step - 1) || steps[step - 1].name != name else { return self }
        var position = self
        position.step = steps.firstIndex { $0.names.contains(name) }.map { $0 + 1 } ?? min(step, steps.count)
        position.name = position.step > 0 ? steps[position.step - 1].name : ""
        return position
    }
}
