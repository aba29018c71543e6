/// The registries and logins with which the host fetches images for a lab.
public enum RegistryAccess: Sendable {
    /// Any registry, with the logins of the user's Docker and Podman, and with the mirror's login.
    case allLogins
    /// Any registry, but only with the mirror's login.
    case mirrorLogin
    /// Only Docker Hub and the well-known public registries, without any login. Any other registry may be in the user's network.
    case anonymous

    /// Returns true if the host may contact a registry, given as `HOST[:PORT]`.
    public func permits(_ registry: String) -> Bool {
        self != .anonymous || registry == ForeignRegistry.dockerHub || ForeignRegistry.wellKnown.contains(registry)
    }
}
