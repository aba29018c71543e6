import DockerAPI
import IPAddresses
import Logging
import NIOPosix
import SwarmModel

/// The files and services that all parts of a node use.
struct NodeEnvironment: Sendable {
    let files: NodeFiles
    let group: MultiThreadedEventLoopGroup
    let logger: Logger
    /// Returns the networks that new subnets have to avoid.
    let hostNetworks: @Sendable () -> [IPv4Block]
    let now: @Sendable () -> Timestamp
}
