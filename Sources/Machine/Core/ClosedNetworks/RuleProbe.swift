import Foundation
import IPAddresses
import MachineModel

/// Finds out whether ``NetworkRules`` are in force. Only root may read them, but the kernel tells everybody who sends a dropped datagram.
enum RuleProbe {
    enum Verdict { case inForce, missing, unknown }

    static func verdict(on rules: NetworkRules) -> Verdict {
        guard isDropped(rules.mark, at: rules.site.gateway) else { return .missing }
        // The host's firewall may drop all such datagrams.
        return isDropped(Data(count: rules.mark.count), at: rules.site.gateway) ? .unknown : .inForce
    }

    private static func isDropped(_ content: Data, at gateway: String) -> Bool {
        let descriptor = socket(AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(NetworkRules.namePort).bigEndian
        address.sin_addr.s_addr = (IPv4Address(gateway)?.number ?? 0).bigEndian
        return withUnsafeBytes(of: address) { bytes in
            let target = bytes.bindMemory(to: sockaddr.self).baseAddress
            return sendto(descriptor, [UInt8](content), content.count, 0, target, socklen_t(bytes.count)) < 0 && errno == EPERM
        }
    }
}
