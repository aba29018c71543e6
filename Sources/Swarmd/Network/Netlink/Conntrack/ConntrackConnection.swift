import CNetlink
import Glibc

/// Access to the kernel's connection tracking (ctnetlink) in the network namespace of the current thread.
public struct ConntrackConnection: Sendable {
    private let socket: NetlinkSocket

    public init() throws(NetlinkError) { socket = try NetlinkSocket(NETLINK_NETFILTER) }

    /// Returns all tracked connections for IPv4 or IPv6.
    ///
    /// - Parameter transport: Only return this protocol, such as `IPPROTO_UDP`.
    public func connections(ipv6: Bool = false, transport: UInt8? = nil) throws(NetlinkError) -> [ConntrackEntry] {
        var header = nfgenmsg()
        header.nfgen_family = UInt8(ipv6 ? AF_INET6 : AF_INET)
        var request = NetlinkRequest(
            Int(NFNL_SUBSYS_CTNETLINK) << 8 | Int(IPCTNL_MSG_CT_GET.rawValue), flags: NLM_F_DUMP, header)
        if let transport {
            request.attributes.add(Int(CTA_TUPLE_ORIG.rawValue)) {
                $0.add(Int(CTA_TUPLE_PROTO.rawValue)) { $0.add(Int(CTA_PROTO_NUM.rawValue), native: transport) }
            }
            request.attributes.add(Int(CTA_FILTER.rawValue)) {
                $0.add(Int(CTA_FILTER_ORIG_FLAGS.rawValue), native: Self.filtersByTransport)
            }
        }
        let all = try socket.perform(request, "list the tracked connections").compactMap { ConntrackEntry($0) }
        // Kernels before 5.8 ignore the filter.
        return all.filter { transport == nil || $0.original.transport == transport }
    }

    /// `CTA_FILTER_F_CTA_PROTO_NUM`, which the kernel's user-space headers lack.
    private static let filtersByTransport: UInt32 = 1 << 3

    /// Deletes a tracked connection.
    ///
    /// - Returns: False if it no longer exists.
    @discardableResult
    public func forget(_ connection: ConntrackEntry) throws(NetlinkError) -> Bool {
        do throws(NetlinkError) {
            try socket.perform(connection.removal, "delete the tracked connection to \(connection.original.destination)")
            return true
        } catch  where error.isAbsence {
            return false
        }
    }
}
