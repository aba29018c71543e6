import Logging
import NIOCore

/// Listen addresses and the upstream engine socket.
public struct GatewayConfiguration: Sendable {
    /// Path of the unix socket for clients, for example `/var/run/docker.sock`. A stale one is replaced.
    public var dockerSocket: String
    public var engineSocket: String
    /// The socket that starts the engine, if `engineSocket` is a link to it: see `EngineActivation`.
    public var activationSocket: String?
    /// Address for remote clients; nil for local clients only.
    public var endpoint: TLSEndpoint?

    public init(dockerSocket: String, engineSocket: String, activationSocket: String? = nil, endpoint: TLSEndpoint? = nil) {
        self.dockerSocket = dockerSocket
        self.engineSocket = engineSocket
        self.activationSocket = activationSocket
        self.endpoint = endpoint
    }
}

/// A TLS listen address for clients with a certificate.
public struct TLSEndpoint: Sendable, Equatable {
    /// IP address, for example `0.0.0.0` or `::`.
    public var address: String
    /// 0 chooses a free port.
    public var port: Int
    /// Paths of PEM files: the CA for client certificates, and the server's certificate and key. They are read at the first
    /// connection, and again after they have changed.
    public var authority: String
    public var certificate: String
    public var key: String

    public init(address: String, port: Int, authority: String, certificate: String, key: String) {
        self.address = address
        self.port = port
        self.authority = authority
        self.certificate = certificate
        self.key = key
    }
}
