import IPAddresses
import NIOCore
import NameService
import SwarmModel

/// Answers DNS queries of this node's containers, each for the names of its own networks.
///
/// Other names are forwarded, unless all networks of the container are internal: then it must not reach other servers at all
/// (moby does the same since CVE-2024-29018). The ingress network has no names.
///
/// A change of the networks creates a new table.
public struct NameTable: NameSource {
    /// Docker's, in seconds. A proxy that obeys it keeps the addresses of tasks that are gone.
    public static let timeToLive: UInt32 = 600

    /// DNS servers for other names, unless the task has its own.
    public var upstreams: [SocketAddress]
    private var zones: [NameZone] = []
    private var clients: [IPv4Address: Client] = [:]

    private struct Client {
        /// Indices into `zones`, in their order.
        var zones: [Int]
        var isInternal: Bool
        /// The container's own DNS servers; nil if it has no valid ones.
        var upstreams: [SocketAddress]?
        /// The names that the container's own aliases stand for, each with its network.
        var links: [String: String]
    }

    /// - Parameter upstreams: DNS servers for other names.
    public init(_ networks: NodeNetworks, nodeID: String, upstreams: [SocketAddress] = []) {
        self.upstreams = upstreams
        var indices: [String: Int] = [:]
        // The order in which Docker searches the networks of a container.
        let ordered = networks.networks.values.sorted { $0.isInternal == $1.isInternal ? $0.name < $1.name : $1.isInternal }
        for network in ordered where !network.isIngress {
            indices[network.id] = zones.count
            zones.append(NameZone(network))
        }
        var numbers: [NodeNetworks.Key: Int32] = [:]
        for service in networks.services.values {
            guard let index = indices[service.networkID] else { continue }
            numbers[NodeNetworks.Key(service.networkID, service.id)] = zones[index].add(service)
        }
        var local: [String: [EndpointAssignment]] = [:]
        for endpoint in networks.endpoints.values {
            if endpoint.nodeID == nodeID { local[endpoint.owner, default: []].append(endpoint) }
            guard let index = indices[endpoint.networkID] else { continue }
            zones[index].add(endpoint, of: numbers[NodeNetworks.Key(endpoint.networkID, endpoint.serviceID)])
        }
        for endpoints in local.values {
            let isInternal = endpoints.allSatisfy {
                networks.networks[$0.networkID]?.isInternal == true && $0.hasLocalNetworks != true
            }
            let chosen = Nameservers(endpoints.lazy.compactMap(\.nameservers).first)
            let forwarded = chosen.forwarded.compactMap(ResolverFile.server)
            let servers = chosen.fallbacks.isEmpty ? forwarded.nonEmpty : forwarded
            let all = endpoints.compactMap { indices[$0.networkID] }.sorted()
            let links = Self.links(of: endpoints, in: networks)
            for endpoint in endpoints {
                guard indices[endpoint.networkID] != nil,
                    let address = endpoint.addresses.first.flatMap(IPv4Address.init(cidr:)),
                    clients[address] == nil || !endpoint.isIdle
                else { continue }
                let engine = endpoint.relaysToEngine == true ? EngineResolver.relay(at: address) : nil
                clients[address] = Client(
                    zones: all, isInternal: isInternal, upstreams: engine.map { [$0] } ?? servers,
                    links: links)
            }
        }
    }

    /// Parses `NAME:ALIAS`, and `/NAME:/CONTAINER/ALIAS` as clients copy it from `docker inspect`.
    private static func links(of endpoints: [EndpointAssignment], in networks: NodeNetworks) -> [String: String] {
        var targets: [String: String] = [:]
        for endpoint in endpoints {
            for link in endpoint.links ?? [] {
                let names = link.split { $0 == ":" || $0 == "/" }
                guard let alias = names.last, let network = networks.networks[endpoint.networkID] else { continue }
                targets[String(alias).nameKey] = "\(names[0]).\(network.name)".nameKey
            }
        }
        return targets
    }

    public func answer(_ question: Question, from address: IPv4Address) -> NameAnswer {
        // One system call for each answer, however many addresses are shuffled.
        var random = QuickRandom(seed: .random(in: 0 ... .max))
        return answer(question, from: address, using: &random)
    }

    func answer(_ question: Question, from address: IPv4Address, using random: inout some RandomNumberGenerator) -> NameAnswer {
        guard let client = clients[address], question.recordClass == .internet || question.recordClass == .any else {
            return .refused
        }
        guard let key = question.name.key else { return forward(client) }
        if let address = IPv4Address(reverseName: key) { return reverse(address, question, client) }
        // An alias may be a public domain. Its other records, such as those for ACME and SPF, stay visible.
        guard Self.ownTypes.contains(question.type) else { return forward(client) }
        guard var addresses = client.links[key].flatMap({ find($0, client) }) ?? find(key, client) else { return forward(client) }
        // The name of a service does not exist until it has a ready task.
        if addresses.isEmpty { return .noSuchName }
        // The name exists. Without records of these types, clients use its IPv4 address.
        guard question.type == .a || question.type == .any else { return .records([]) }
        addresses.shuffle(using: &random)
        return .records(addresses.map { Record(question.name, .a($0), timeToLive: Self.timeToLive) })
    }

    private static let ownTypes: [RecordType] = [.a, .aaaa, .mx, .any]

    private func forward(_ client: Client) -> NameAnswer { .forward(client.isInternal ? [] : client.upstreams ?? upstreams) }

    /// Returns the addresses from the first network that has ready ones, an empty array if the name exists without addresses, or nil.
    private func find(_ key: String, _ client: Client) -> [IPv4Address]? {
        var exists = false
        for isQualified in [false, true] {
            for index in client.zones {
                guard let name = isQualified ? key.droppingSuffix(zones[index].key) : key,
                    let found = zones[index].addresses(of: name)
                else { continue }
                if !found.isEmpty { return found }
                exists = true
            }
        }
        return exists ? [] : nil
    }

    /// Answers a reverse lookup. Addresses in the client's networks are never forwarded, even if unused.
    private func reverse(_ address: IPv4Address, _ question: Question, _ client: Client) -> NameAnswer {
        guard let index = client.zones.first(where: { zones[$0].contains(address) }) else { return forward(client) }
        guard let owner = zones[index].owner(of: address) else { return .noSuchName }
        guard question.type == .ptr || question.type == .any,
            let name = DomainName("\(owner).\(zones[index].name)") ?? DomainName(owner)
        else { return .records([]) }
        return .records([Record(question.name, .ptr(name), timeToLive: Self.timeToLive)])
    }
}

extension String {
    /// Returns the labels before a suffix, or nil if the name does not end with it.
    fileprivate func droppingSuffix(_ suffix: String) -> String? {
        let rest = utf8.count - suffix.utf8.count - 1
        guard rest > 0, utf8.reversed().starts(with: suffix.utf8.reversed()) else { return nil }
        let end = utf8.index(startIndex, offsetBy: rest)
        return utf8[end] == UInt8(ascii: ".") ? String(self[..<end]) : nil
    }
}

extension IPv4Address {
    /// Parses `5.1.0.10.in-addr.arpa` (RFC 1035, section 3.5).
    init?(reverseName key: String) {
        let suffix = ".in-addr.arpa"
        guard key.utf8.count <= 15 + suffix.utf8.count, key.hasSuffix(suffix) else { return nil }
        let parts = key.dropLast(suffix.count).split(separator: ".", omittingEmptySubsequences: false)
        self.init(parts.reversed().joined(separator: "."))
    }
}

/// SplitMix64 by Sebastiano Vigna: fast, and random enough for load balancing.
private struct QuickRandom: RandomNumberGenerator {
    private var state: UInt64

    init(seed: UInt64) { state = seed }

    mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var word = state
        word = (word ^ (word >> 30)) &* 0xBF58_476D_1CE4_E5B9
        word = (word ^ (word >> 27)) &* 0x94D0_49BB_1331_11EB
        return word ^ (word >> 31)
    }
}
