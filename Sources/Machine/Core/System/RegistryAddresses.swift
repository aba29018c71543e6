/// The addresses that every registry besides Docker Hub has in a closed network. They make engines pull from the host over plain HTTP.
enum RegistryAddresses {
    /// Leads to our own registry. It is in the range for benchmarks (RFC 2544).
    static let redirected = "198.18.255.254"

    /// Makes a registry insecure for engines before 29.8.2, even if Swarmlab has not configured them. Connections to it fail at once.
    static let loopbackMarker = "127.255.255.255"

    /// Newer engines use plain HTTP only if all of these are listed as insecure: see `isCIDRMatch` in Moby's
    /// `daemon/pkg/registry/config.go`.
    static let all = [redirected, loopbackMarker]
}
