import Glibc
import Netlink

extension LinkTable {
    /// Configures WireGuard as planned, and changes only what differs.
    ///
    /// - Returns: false if the kernel does not support WireGuard.
    func apply(_ plan: EncryptionPlan) async throws(NetlinkError) -> Bool {
        let result: Result<Bool, NetlinkError> = await onThread { [route] in
            Result { () throws(NetlinkError) in try EncryptionReconciler(route: route, plan: plan).run() }
        }
        return try result.get()
    }

    func removeEncryption() async throws(NetlinkError) {
        let result: Result<Void, NetlinkError> = await onThread { [route] in
            Result { () throws(NetlinkError) in
                if let link = try route.link(named: EncryptionPlan.device) { try route.remove(link) }
            }
        }
        try result.get()
    }
}

/// Compares the kernel's WireGuard device with the plan once, and applies the differences.
private struct EncryptionReconciler {
    let route: RouteConnection
    let plan: EncryptionPlan

    func run() throws(NetlinkError) -> Bool {
        guard let link = try device() else { return false }
        var settings = LinkSettings()
        if link.mtu != plan.mtu { settings.mtu = plan.mtu }
        if let generation = link.ipv6AddressGeneration, generation != .none {
            settings.ipv6AddressGeneration = IPv6AddressGeneration.none
        }
        if !settings.isEmpty { try route.set(link, settings) }
        let wireGuard = try WireGuardConnection()
        if let settings = plan.changes(to: try wireGuard.device(link.name)) { try wireGuard.set(link.name, settings) }
        if !link.isUp { try route.set(link, LinkSettings(isUp: true)) }
        // The kernel removes addresses from a device that goes down.
        let wanted = InterfaceAddress(link: link.index, prefix: plan.address)
        let addresses = try route.addresses(ipv6: true).filter { $0.link == link.index }
        for address in addresses where address != wanted { try route.remove(address) }
        if !addresses.contains(wanted) {
            try allowIPv6()
            try route.add(wanted)
        }
        return true
    }

    /// Returns the device, and creates it if needed. Returns nil if the kernel does not support WireGuard.
    private func device() throws(NetlinkError) -> Link? {
        if let found = try route.link(named: EncryptionPlan.device) {
            if found.kind == "wireguard" { return found }
            try route.remove(found)
        }
        do throws(NetlinkError) {
            try route.makeWireGuard(EncryptionPlan.device, LinkSettings(mtu: plan.mtu))
        } catch  where error.code == EOPNOTSUPP {
            return nil
        }
        guard let made = try route.link(named: EncryptionPlan.device) else {
            throw NetlinkError(code: ENODEV, doing: "find the link \(EncryptionPlan.device)")
        }
        return made
    }

    /// Enables IPv6 on this device even if the administrator has disabled it by default: it is not visible outside.
    private func allowIPv6() throws(NetlinkError) {
        let doing = "enable IPv6 on the link \(EncryptionPlan.device)"
        let file = open("/proc/sys/net/ipv6/conf/\(EncryptionPlan.device)/disable_ipv6", O_WRONLY | O_CLOEXEC)
        // Where the setting is missing or read-only, the address that follows shows whether it was needed.
        guard file >= 0 else { return }
        defer { close(file) }
        guard write(file, "0", 1) == 1 else { throw NetlinkError(code: errno, doing: doing) }
    }
}
