import DockerAPI
import IPAddresses
import SwarmModel

/// A node's request to attach one of its containers to a network.
struct AttachmentRequest: Sendable {
    /// The task to create, still without an address.
    var task: TaskRecord
    /// The requested address; nil for any.
    var address: IPv4Address?
    /// A revision of the store that contains the network.
    var revision: UInt64
}
