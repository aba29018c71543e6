/// The first step in which machines or a snapshot differ from a plan.
struct PlanMismatch: Sendable, Equatable, CustomStringConvertible {
    enum Reason: Sendable, Equatable {
        /// The inputs with these names have changed.
        case changed([String])
        /// The inputs cannot be read for this reason, so they may also be unchanged.
        case unreadable(String)
        /// The plan no longer has the step.
        case removed
        /// The scenario has run without this step of the set-up.
        case missing
    }

    let position: Position
    let reason: Reason

    var description: String {
        let place = position == .machines ? "" : "in \(step), "
        switch reason {
        case .changed(let inputs) where inputs.contains(StepKey.machinesInput):
            return "it has not run on all machines that the lab needs now"
        case .changed(let inputs) where inputs.contains(StepKey.definitionInput): return "\(place)its text has changed"
        case .changed(let inputs): return place + inputs.changePhrase
        case .unreadable(let obstacle): return place + obstacle
        case .removed: return "\(step) was removed"
        case .missing: return "\(step) has not run"
        }
    }

    private var step: String {
        switch position {
        case .machines: "the creation of the machines"
        case .setup(let number): "step \(number) of the set-up"
        case .step(let number): "step \(number)"
        }
    }
}

extension StepKey {
    /// The input with the keys and values of a set-up step.
    static let definitionInput = "the step"
    /// The input that only a plan has, if the set-up has run on other machines than the current ones.
    static let machinesInput = "the set of machines"
}
