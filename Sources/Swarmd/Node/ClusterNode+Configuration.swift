extension ClusterNode {
    public struct Configuration: Sendable {
        /// Directory for persistent state, such as `/var/lib/docker/swarm`.
        public var stateDirectory: String
        /// Directory for runtime files, cleared on reboot, such as `/run/swarmd`.
        public var runDirectory: String
        /// Docker Engine's own socket.
        public var engineSocket: String
        /// Path for a link to the folder with the node's certificate while the node is in a swarm; nil for none.
        public var certificatesLink: String?
        /// The opened `stateDirectory`, if the node is to notice that it was replaced.
        public var openedDirectory: StateDirectory?
        /// False in tests, which must not change the host's network.
        var hasOverlayNetworks = true
        var joinLimits = JoinLimits()

        public init(
            stateDirectory: String, runDirectory: String, engineSocket: String = "/run/swarmd/engine.sock",
            certificatesLink: String? = nil
        ) {
            self.stateDirectory = stateDirectory
            self.runDirectory = runDirectory
            self.engineSocket = engineSocket
            self.certificatesLink = certificatesLink
        }
    }
}
