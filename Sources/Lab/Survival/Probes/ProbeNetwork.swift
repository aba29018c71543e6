/// A connection of a probe to a published port.
protocol ProbeClient: Sendable {
    /// - Parameter pause: the time before the last bytes of the request, as from a client with a bad connection.
    func request(keepsAlive: Bool, pause: Duration) async throws(ProbeConnection.Failure) -> ProbeConnection.Response
    /// Waits a moment for a proxy without a server to close the connection.
    func checkOpen() async throws(ProbeConnection.Failure)
    func close()
}

/// The way of probes to the nodes.
protocol ProbeNetwork: Sendable {
    /// - Parameter timeout: for connecting, and for each response.
    func connect(to address: String, for probe: Probe, timeout: Duration) async throws(ProbeConnection.Failure) -> any ProbeClient
}

/// The network of this computer.
struct HostNetwork: ProbeNetwork {
    func connect(to address: String, for probe: Probe, timeout: Duration) async throws(ProbeConnection.Failure) -> any ProbeClient
    {
        try await ProbeConnection(to: address, for: probe, timeout: timeout)
    }
}

extension Probe {
    /// A test can give its tasks another one.
    @TaskLocal static var network: any ProbeNetwork = HostNetwork()

    func connect(to address: String, timeout: Duration) async throws(ProbeConnection.Failure) -> any ProbeClient {
        try await Self.network.connect(to: address, for: self, timeout: timeout)
    }
}
