import IPAddresses
import NameService
import SwarmModel

/// The DNS names of one overlay network.
///
/// Lower-case names share the storage of the strings in `NodeNetworks`, which saves memory.
struct NameZone: Sendable {
    /// The suffix of qualified names: `mynet` in `web.mynet`.
    let name: String
    /// In lower case.
    let key: String
    private let subnet: IPv4Block?
    private var services: [Service] = []
    private var names: [String: Entry] = [:]
    /// The running standalone containers that share a name with services.
    private var sharing: [String: [IPv4Address]] = [:]
    /// The name of the container or service at each address.
    private var owners: [IPv4Address: String] = [:]

    fileprivate struct Service {
        /// Nil if the name resolves to the tasks' addresses.
        var virtualIP: IPv4Address?
        /// Addresses of ready tasks.
        var ready: [IPv4Address] = []
    }

    private enum Entry {
        /// An index into `services`.
        case service(Int32)
        case services([Int32])
        /// A container, ready or not.
        case container(IPv4Address)
        /// Ready tasks that share an alias.
        case tasks([IPv4Address])
    }

    init(_ network: NetworkAssignment) {
        name = network.name
        key = network.name.nameKey
        subnet = IPv4Block(network.subnet)
    }

    /// Adds a service. Must precede all endpoints.
    ///
    /// - Returns: its number, to be passed with its endpoints.
    mutating func add(_ service: ServiceAssignment) -> Int32 {
        let number = Int32(services.count)
        let address = service.mode == "dnsrr" ? nil : service.virtualIP.flatMap(IPv4Address.init(cidr:))
        services.append(Service(virtualIP: address))
        if let address { owners[address] = service.name }
        add(number, as: service.name)
        for alias in service.aliases { add(number, as: alias) }
        return number
    }

    /// Adds an endpoint. `service` is nil if its service was deleted.
    mutating func add(_ endpoint: EndpointAssignment, of service: Int32?) {
        guard !endpoint.isIdle, let address = endpoint.addresses.first.flatMap(IPv4Address.init(cidr:)) else { return }
        // A standalone container without a name is known by its aliases.
        owners[address] = endpoint.taskName.hasPrefix(".") ? endpoint.aliases.first ?? endpoint.taskName : endpoint.taskName
        let key = endpoint.taskName.nameKey
        switch names[key] {
        case nil, .tasks: names[key] = .container(address)
        case .service, .services, .container: break
        }
        if endpoint.isReady, let service { services[Int(service)].ready.append(address) }
        for alias in endpoint.aliases { add(address, isReady: endpoint.isReady, as: alias) }
        guard endpoint.serviceID.isEmpty else { return }
        for key in Set([key] + endpoint.aliases.map(\.nameKey)) where names[key].map(Self.indices)?.isEmpty == false {
            sharing[key, default: []].append(address)
        }
    }

    /// If services share an alias, it stands for all of them.
    private mutating func add(_ service: Int32, as name: String) {
        let key = name.nameKey
        switch names[key] {
        case .service(let other) where other != service: names[key] = .services([other, service])
        case .services(let others) where !others.contains(service): names[key] = .services(others + [service])
        case .service, .services: break
        case nil, .container, .tasks: names[key] = .service(service)
        }
    }

    /// Service names take precedence over aliases of tasks.
    private mutating func add(_ address: IPv4Address, isReady: Bool, as alias: String) {
        let key = alias.nameKey
        let ready = isReady ? [address] : []
        switch names[key] {
        case nil: names[key] = .tasks(ready)
        // An endpoint's aliases may differ only in their case.
        case .tasks(let others): names[key] = others.last == ready.last ? .tasks(others) : .tasks(others + ready)
        case .service, .services, .container: break
        }
    }

    /// Returns the addresses of a name, an empty array if it has none at present, or nil if the name does not exist.
    ///
    /// - Parameter key: in lower case, without the network's name.
    func addresses(of key: String) -> [IPv4Address]? {
        if let entry = names[key] {
            return switch entry {
            case .container(let address): [address]
            case .tasks(let addresses): addresses
            case .service, .services: Self.indices(of: entry).flatMap { services[Int($0)].addresses } + sharing[key, default: []]
            }
        }
        guard key.utf8.starts(with: Self.tasks.utf8), let entry = names[String(key.dropFirst(Self.tasks.utf8.count))] else {
            return nil
        }
        let indices = Self.indices(of: entry)
        return indices.isEmpty ? nil : indices.flatMap { services[Int($0)].ready }
    }

    private static let tasks = "tasks."

    private static func indices(of entry: Entry) -> [Int32] {
        switch entry {
        case .service(let index): [index]
        case .services(let indices): indices
        case .container, .tasks: []
        }
    }

    /// Returns true if the network's subnet contains the address.
    func contains(_ address: IPv4Address) -> Bool { subnet?.contains(address) ?? false }

    /// Returns the name at an address, without the network's name.
    func owner(of address: IPv4Address) -> String? { owners[address] }
}

extension NameZone.Service {
    fileprivate var addresses: [IPv4Address] { ready.isEmpty ? [] : virtualIP.map { [$0] } ?? ready }
}
