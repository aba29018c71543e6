import Foundation
import Libvirt
import MachineHost

/// Works around a race in the connection between libvirtd and the controller of an LXC container.
///
/// `virLXCMonitorNew`, in libvirt's `src/lxc/lxc_monitor.c`, starts reading from the controller before it has registered the handlers of
/// its events. If the first event, which carries the ID of process 1, arrives in between, libvirtd closes the connection. It then either
/// kills the container without a message, or never notices its exit. Every release from 9.0 to 12.10 has this order.
enum ContainerMonitor {
    /// The container did not stay up in any attempt.
    struct ImmediateExit: Error {}

    /// The time that each attempt waits for the first event. It usually takes a millisecond.
    private static let timeouts: [Duration] = [.seconds(2), .seconds(4), .seconds(8), .seconds(16)]

    /// Starts a container, and repeats that until libvirtd monitors it. Every start of a container must go through here.
    ///
    /// - Parameter launch: starts the container. Before a retry, it may have run for a few seconds.
    static func start(_ launch: (_ isRetry: Bool) async throws -> Domain) async throws -> Domain {
        for (attempt, timeout) in timeouts.enumerated() {
            let domain = try await launch(attempt > 0)
            let isUsable = try await blocking {
                if try isMonitored(domain, within: timeout) { return true }
                // Without a monitor it still works, as long as callers use `hasExited`.
                if timeout == timeouts.last { return try domain.isActive }
                // Fails if libvirtd has killed the container.
                try? domain.destroy()
                return false
            }
            if isUsable { return domain }
        }
        throw ImmediateExit()
    }

    /// Returns true if a container has exited, even if libvirtd has missed that. libvirtd handles a reboot itself, so the race can also
    /// strike after ``start(_:)``. Blocks.
    static func hasExited(_ domain: Domain) throws -> Bool {
        // The ID of a container is that of its controller, which a client in another PID namespace does not see either.
        if let controller = try domain.id.flatMap(pid_t.init(exactly:)), getpgid(controller) < 0,
            try domain.initProcess != .running
        {
            // Fails if libvirtd has noticed the exit meanwhile.
            try? domain.destroy()
        }
        return try !domain.isActive
    }

    private static func isMonitored(_ domain: Domain, within timeout: Duration) throws -> Bool {
        let deadline = SuspendingClock.now + timeout
        while try domain.initProcess == .unknown {
            guard try domain.isActive, SuspendingClock.now < deadline else { return false }
            usleep(5_000)
        }
        return true
    }
}
