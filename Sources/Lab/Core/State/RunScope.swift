import Foundation

/// One run of a lab, with the commands that its tests call.
public struct RunScope: Sendable, Equatable {
    /// The run's rights to the lab.
    public enum Ownership: String, Codable, Sendable {
        /// The run creates the lab, and removes it at its end.
        case temporary
        /// The lab stays up, but the run may replace its machines.
        case owned
        /// The machines may hold the user's work, so the run must not replace them.
        case borrowed
    }

    let id: String
    let ownership: Ownership

    package init(_ ownership: Ownership, id: String = UUID().uuidString) {
        self.id = id
        self.ownership = ownership
    }

    var lifetime: LabState.Lifetime { ownership == .temporary ? .temporary : .kept }
}
