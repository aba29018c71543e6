import Foundation

/// A trainer's request to all seats of a host. The host acknowledges it by copying ``token`` to ``ClassStatus/checked``.
public struct ClassRequest: Sendable {
    public enum Action: Sendable {
        case checkExercises
        case retryFailedLabs
    }

    private static let retryPrefix = "retry-"

    /// The stored form, which is unique to this request.
    public let token: String

    public var action: Action { token.hasPrefix(Self.retryPrefix) ? .retryFailedLabs : .checkExercises }

    public init(_ action: Action) {
        token = (action == .retryFailedLabs ? Self.retryPrefix : "") + UUID().uuidString
    }

    public init(token: String) { self.token = token }
}
