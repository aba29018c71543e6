import Basics
import Foundation
import Libvirt
import MachineHost
import MachineModel

/// Tests whether KVM can run a kernel on this host.
///
/// Being able to open `/dev/kvm` proves nothing: some hosts offer KVM but cannot run a standard kernel. The check
/// starts a domain whose kernel powers it off immediately. If KVM stops the domain, or the deadline passes, machines are emulated.
/// The result is cached until the host, its kernel or QEMU changes; for a day if KVM did not work, because a busy host may be to blame.
struct AccelerationCheck: Sendable {
    let host: LibvirtHost
    let cache: URL
    let lock: URL

    init(host: LibvirtHost, store: MachineStore) {
        self.host = host
        self.cache = store.cache.appending(path: "acceleration.json")
        self.lock = store.accelerationLock
    }

    /// Time for a kernel to boot and power off. It needs less than a second, but more on a busy host.
    static let deadline = Duration.seconds(60)
    private static let domainName = "swarmlab-acceleration-check"

    struct Verdict: Codable, Equatable {
        /// Host, kernel, processor and QEMU for which the verdict is valid.
        var circumstances: String
        var works: Bool
        /// The cause if KVM does not work.
        var reason: String
        var date: Date?

        func isValid(for circumstances: String, now: Date = Date()) -> Bool {
            self.circumstances == circumstances && (works || date.map { now.timeIntervalSince($0) < 24 * 3600 } == true)
        }
    }

    /// The cached verdict, even if it is out of date.
    var lastVerdict: Verdict? {
        (try? Data(contentsOf: cache)).flatMap { try? JSONDecoder().decode(Verdict.self, from: $0) }
    }

    func verdict(base: DiskPool.BaseImage, log: Log) async throws -> Verdict {
        let circumstances = try await host.perform { connection in
            try "\(connection.uri) \(connection.hostname) \(Self.kernelAndProcessor) qemu \(connection.hypervisorVersion)"
        }
        if let known = lastVerdict, known.isValid(for: circumstances) { return known }
        let held = try await FileLock.acquire(lock)
        defer { withExtendedLifetime(held) {} }
        if let known = lastVerdict, known.isValid(for: circumstances) { return known }
        let (works, reason) = try await check(base: base, log: log)
        let verdict = Verdict(circumstances: circumstances, works: works, reason: reason, date: Date())
        try MachineStore.makeFolder(cache.deletingLastPathComponent())
        try JSONEncoder().encode(verdict).writePrivately(to: cache)
        return verdict
    }

    private func check(base: DiskPool.BaseImage, log: Log) async throws -> (works: Bool, reason: String) {
        let offered = try await host.perform { connection in
            (try? connection.domainCapabilities(virtualizationType: "kvm")) != nil
        }
        guard offered else { return (false, "libvirt does not offer KVM on this host") }
        log("Checking that KVM runs a kernel...")
        let uuid = UUID().uuidString.lowercased()
        let domain: Domain
        do {
            domain = try await host.perform { connection in
                // A check that was killed may have left its domain behind.
                if let stale = try connection.domain(named: Self.domainName) { try Self.discard(stale) }
                let domain = try connection.defineDomain(
                    xml: DomainXML.accelerationCheck(name: Self.domainName, uuid: uuid, base: base))
                do { try domain.start() } catch {
                    try? domain.undefine()
                    throw error
                }
                return domain
            }
        } catch let error as LibvirtError {
            // QEMU's message follows libvirt's, and is itself followed by time stamps and stack traces.
            let words = error.message.split(separator: "\n").first.map(String.init) ?? ""
            let reason = words.components(separatedBy: "error: ").last ?? words
            return (false, "QEMU does not start with KVM here (\(reason))")
        }
        let outcome: (result: DomainStatus?, lastError: (any Error)?)
        do {
            outcome = try await poll(timeout: Self.deadline, every: .milliseconds(50)) {
                let status = try await blocking { try domain.state() }
                // QEMU pauses a domain after an internal error of KVM.
                return [.shutOff, .crashed, .paused].contains(status.state) ? status : nil
            }
        } catch {
            try? await blocking { try Self.discard(domain) }
            throw error
        }
        try await blocking { try Self.discard(domain) }
        guard let status = outcome.result else {
            return (false, "a kernel hangs under KVM on this host")
        }
        if status.wasShutDownByGuest { return (true, "") }
        if status.state == .paused { return (false, "KVM cannot run a kernel on this host") }
        return (false, "a kernel crashes under KVM on this host")
    }

    private static func discard(_ domain: Domain) throws {
        if try domain.isActive { try? domain.destroy() }
        try domain.undefine()
    }

    /// Identifies this host's kernel, processor and microcode, on which a guest's features depend under KVM.
    static var kernelAndProcessor: String {
        let host = HostPlatform.local
        return "kernel \(host.kernel ?? "-") cpu \(host.processor ?? "-") microcode \(host.microcode ?? "-")"
    }
}
