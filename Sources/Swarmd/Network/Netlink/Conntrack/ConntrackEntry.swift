import CNetlink
import Glibc
import IPAddresses
import SwarmModel

/// A connection in the kernel's tracking table. UDP exchanges count as connections, too.
public struct ConntrackEntry: Sendable, Equatable {
    /// Addresses as sent by the client.
    public var original: Tuple
    /// Addresses of the replies, which show translations (NAT).
    public var reply: Tuple
    /// The time after which the kernel forgets the connection, unless it sees another packet.
    public var timeout: Duration
    var id: UInt32?
    /// The original tuple as received, for later requests to the kernel.
    private var rawOriginal: ArraySlice<UInt8>

    public struct Tuple: Sendable, Hashable {
        public var source: IPAddress
        public var destination: IPAddress
        /// `IPPROTO_…`.
        public var transport: UInt8
        /// 0 if the protocol has no ports.
        public var sourcePort: UInt16
        public var destinationPort: UInt16

        public init(source: IPAddress, destination: IPAddress, transport: UInt8, sourcePort: UInt16, destinationPort: UInt16) {
            self.source = source
            self.destination = destination
            self.transport = transport
            self.sourcePort = sourcePort
            self.destinationPort = destinationPort
        }

        init?(_ attributes: Attributes) {
            guard let addresses = attributes.nested(Int(CTA_TUPLE_IP.rawValue)),
                let ports = attributes.nested(Int(CTA_TUPLE_PROTO.rawValue)),
                let source = addresses.address(Int(CTA_IP_V4_SRC.rawValue)) ?? addresses.address(Int(CTA_IP_V6_SRC.rawValue)),
                let destination = addresses.address(Int(CTA_IP_V4_DST.rawValue))
                    ?? addresses.address(Int(CTA_IP_V6_DST.rawValue)),
                let transport: UInt8 = ports.number(Int(CTA_PROTO_NUM.rawValue))
            else { return nil }
            self.init(
                source: source, destination: destination, transport: transport,
                sourcePort: ports.networkNumber(Int(CTA_PROTO_SRC_PORT.rawValue)) ?? 0,
                destinationPort: ports.networkNumber(Int(CTA_PROTO_DST_PORT.rawValue)) ?? 0)
        }
    }

    init?(_ message: NetlinkMessage) {
        guard message.type >> 8 == Int(NFNL_SUBSYS_CTNETLINK), let (_, rest) = message.payload.structure(nfgenmsg.self) else {
            return nil
        }
        let attributes = Attributes(rest)
        guard let rawOriginal = attributes[Int(CTA_TUPLE_ORIG.rawValue)], let original = Tuple(Attributes(rawOriginal)),
            let reply = attributes.nested(Int(CTA_TUPLE_REPLY.rawValue)).flatMap({ Tuple($0) })
        else { return nil }
        self.original = original
        self.reply = reply
        self.rawOriginal = rawOriginal
        id = attributes.networkNumber(Int(CTA_ID.rawValue))
        let seconds: UInt32 = attributes.networkNumber(Int(CTA_TIMEOUT.rawValue)) ?? 0
        timeout = .seconds(seconds)
    }

    /// True if a rule has given the connection another destination address.
    public var isTranslated: Bool { reply.source != original.destination }

    /// Deletes exactly this entry, not a newer one with the same addresses.
    var removal: NetlinkRequest {
        var header = nfgenmsg()
        header.nfgen_family = original.source.family
        var request = NetlinkRequest(Int(NFNL_SUBSYS_CTNETLINK) << 8 | Int(IPCTNL_MSG_CT_DELETE.rawValue), header)
        request.attributes.add(Int(CTA_TUPLE_ORIG.rawValue) | Int(NLA_F_NESTED), rawOriginal)
        if let id { request.attributes.add(Int(CTA_ID.rawValue), network: id) }
        return request
    }
}
