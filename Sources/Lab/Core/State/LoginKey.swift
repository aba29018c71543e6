import Foundation

/// The key with which the machines of a lab log in to each other.
struct LoginKey: Codable, Sendable, Equatable {
    var privateKey: String
    var publicKey: String
    /// The names that the machines know.
    var names: Set<String> = []
    /// The IDs of these machines.
    var machines: Set<String> = []
    /// The time at which the last machine got them. Older checkpoints do not contain them.
    var date = Date()
}
