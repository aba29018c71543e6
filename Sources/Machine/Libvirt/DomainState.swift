internal import CLibvirt

/// The state of a domain (`virDomainState`).
public enum DomainState: Int32, Hashable, Sendable, CaseIterable {
    case noState = 0
    case running = 1
    /// Waiting for a resource.
    case blocked = 2
    case paused = 3
    case shuttingDown = 4
    case shutOff = 5
    case crashed = 6
    /// The guest has suspended itself to memory.
    case suspended = 7
}

/// A domain's state and the reason for it.
public struct DomainStatus: Hashable, Sendable {
    public var state: DomainState
    /// The meaning depends on the state (`virDomainRunningReason` and others).
    public var reason: Int32

    /// True if the guest has powered itself off, requested or not.
    public var wasShutDownByGuest: Bool {
        state == .shutOff && reason == Int32(VIR_DOMAIN_SHUTOFF_SHUTDOWN.rawValue)
    }

    /// True if QEMU has paused the domain because it cannot write to a disk.
    public var hasDiskError: Bool {
        state == .paused && reason == Int32(VIR_DOMAIN_PAUSED_IOERROR.rawValue)
    }

    /// True if QEMU could not start or crashed.
    public var hasFailed: Bool {
        state == .crashed
            || state == .shutOff
                && (reason == Int32(VIR_DOMAIN_SHUTOFF_CRASHED.rawValue) || reason == Int32(VIR_DOMAIN_SHUTOFF_FAILED.rawValue))
    }
}

extension Domain {
    public func state() throws(LibvirtError) -> DomainStatus {
        var state: CInt = 0
        var reason: CInt = 0
        try check(virDomainGetState(handle, &state, &reason, 0), "read the state of domain \(name)")
        return DomainStatus(state: DomainState(rawValue: state) ?? .noState, reason: reason)
    }
}
