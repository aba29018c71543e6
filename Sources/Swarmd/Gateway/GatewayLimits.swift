import NIOCore

/// Limits for a single client.
struct GatewayLimits: Sendable {
    /// Time to send a whole request head, or to finish the TLS handshake. As long as the engine's, because busy machines stall.
    var headTimeout = TimeAmount.minutes(5)
    /// Time to send the body of a request that the gateway answers itself.
    var bodyTimeout = TimeAmount.seconds(60)
    /// Maximum size of such a body in bytes; equal to the message limit between managers.
    var maxBodySize = 4 << 20
}
