/// A point in the chain of a lab's steps. Later positions compare greater.
public enum Position: Sendable, Hashable, Comparable {
    /// The machines exist, and have formed their swarm.
    case machines
    /// This many steps of the set-up have run.
    case setup(Int)
    /// The whole set-up and this many steps of the scenario have run.
    case step(Int)

    /// The position of a lab that has just come up.
    public static let start = Position.step(0)

    /// The number of completed scenario steps.
    var scenarioSteps: Int {
        if case .step(let count) = self { count } else { 0 }
    }
}
