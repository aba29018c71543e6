import DockerAPI
import LabCompose
import LabFile

/// The nodes of a test swarm, and the nodes on which each service begins.
///
/// A swarm decides between equal nodes by chance. For all trials to begin alike, each service gets a constraint on a label that only its
/// planned nodes have. All nodes get these labels as soon as the tasks have their places, so that the tasks can move as they would at home.
struct Layout: Sendable {
    struct Node: Sendable, Equatable {
        let name: String
        let isManager: Bool
        /// The labels that constraints of the stack ask for.
        var labels: [String: String] = [:]

        var role: String { isManager ? "manager" : "worker" }
    }

    /// The first one leads.
    private(set) var nodes: [Node]
    /// The nodes with tasks, by the names of services.
    private(set) var homes: [String: [String]] = [:]
    /// The labels that keep replicated services in their homes, by the names of services.
    private var homeLabels: [String: String] = [:]

    /// The labels whose nodes the user has stated. No other node gets them.
    private var statedLabels: Set<String> = []

    private static let maxNamedNodes = 4

    /// - Parameter managers: nil for three, which outlive the loss of one.
    /// - Parameter workers: nil for two if a service needs a worker, and else none.
    /// - Parameter kept: the machines of a swarm that is up. Their labels stay, because the services' volumes are there.
    /// - Throws: ``LabError`` if a label is for a node that the swarm lacks.
    init(for services: [ServiceOutline], managers: Int?, workers: Int?, labels: [NodeLabel] = [], kept: [TopologyMachine] = [])
        throws
    {
        let (manager, worker) = (Node(name: "", isManager: true), Node(name: "", isManager: false))
        func admits(_ service: ServiceOutline, _ node: Node) -> Bool {
            service.constraints.filter { $0.subject == .role }.allSatisfy { $0.admits(node) }
        }
        let workers = workers ?? (services.allSatisfy { admits($0, manager) } ? 0 : 2)
        nodes = (0..<(managers ?? 3)).map { Node(name: "manager-\($0 + 1)", isManager: true) }
        nodes += (0..<workers).map { Node(name: "worker-\($0 + 1)", isManager: false) }
        let limit = nodes.count + Self.maxNamedNodes
        for service in services {
            for name in service.constraints.filter({ $0.subject == .hostname && $0.isEqual }).map({ $0.value.lowercased() })
            where Names.isMachine(name) && nodes.count < limit && !nodes.contains(where: { $0.name == name }) {
                nodes.append(Node(name: name, isManager: !admits(service, worker)))
            }
        }
        for index in nodes.indices { nodes[index].labels = kept.first { $0.name == nodes[index].name }?.labels ?? [:] }
        for label in labels {
            guard let index = nodes.firstIndex(where: { $0.name == label.node }) else {
                throw LabError(
                    "the label \(label.key) is for \(label.node.quoted()), but the swarm has \(nodes.map(\.name).listed): "
                        + "name one of these, or add nodes with --managers or --workers")
            }
            nodes[index].labels[label.key] = label.value
            statedLabels.insert(label.key)
        }
        place(services)
    }

    /// The machines of the swarm.
    var machines: [TopologyMachine] {
        nodes.map { node in
            var machine = TopologyMachine(name: node.name, role: node.isManager ? .manager : .worker)
            machine.labels = node.labels
            return machine
        }
    }

    /// A sentence for each node with labels that the user has not stated.
    var notes: [String] {
        nodes.compactMap { node in
            let invented = node.labels.filter { !statedLabels.contains($0.key) }.map { "\($0)=\($1)" }.sorted()
            guard !invented.isEmpty else { return nil }
            return
                "\(node.name) got \(invented.joined(separator: ", ")), for the constraints of the stack; --label states your own"
        }
    }

    var leader: String { nodes[0].name }

    /// Returns the services that begin on a node.
    func services(on node: String) -> [String] { homes.filter { $0.value.contains(node) }.keys.sorted() }

    /// Gives the services homes and the labels that they ask for. Services that have homes keep them, and get more for more replicas.
    mutating func place(_ services: [ServiceOutline]) {
        // Services with data come first, so that their labels are on few nodes.
        for service in services.sorted(by: { !$0.writablePaths.isEmpty && $1.writablePaths.isEmpty }) {
            label(for: service, beside: services.flatMap(\.constraints))
            let suitable = byLoad.filter { node in service.constraints.allSatisfy { $0.admits(node) } }.map(\.name)
            let wanted = service.isGlobal ? suitable.count : min(service.replicas, suitable.count)
            let old = homes[service.name, default: []].filter(suitable.contains)
            homes[service.name] = Array((old + suitable.filter { !old.contains($0) }).prefix(wanted))
            if !service.isGlobal, wanted > 0, homeLabels[service.name] == nil {
                homeLabels[service.name] = "home.\(homeLabels.count + 1)"
            }
        }
    }

    /// The nodes with the fewest services first. The leader is the last of equals, because its loss is a trial of its own.
    private var byLoad: [Node] {
        (nodes.dropFirst() + nodes.prefix(1)).sorted { services(on: $0.name).count < services(on: $1.name).count }
    }

    /// Sets the labels that a service asks for: on as few nodes as possible if it keeps data, and otherwise on all that can have them.
    private mutating func label(for service: ServiceOutline, beside others: [Constraint]) {
        let wanted = service.constraints.filter { $0.isEqual && $0.label.map(statedLabels.contains) == false }
        guard !wanted.isEmpty, !nodes.contains(where: { node in service.constraints.allSatisfy { $0.admits(node) } }) else {
            return
        }
        let old = homes[service.name, default: []]
        let free = (byLoad.filter { old.contains($0.name) } + byLoad.filter { !old.contains($0.name) }).filter { node in
            service.constraints.allSatisfy { $0.admits(node) || wanted.contains($0) && node.labels[$0.label ?? ""] == nil }
        }
        // Another service may need a node with another value of the same label.
        let isContested = others.contains { other in
            other.isEqual && wanted.contains { $0.subject == other.subject && $0.value != other.value }
        }
        let isForAll = service.writablePaths.isEmpty && old.isEmpty && !isContested
        let count = isForAll ? free.count : service.writablePaths.isEmpty ? max(1, service.replicas) : service.minimalNodes
        let chosen = free.prefix(count).map(\.name)
        for index in nodes.indices where chosen.contains(nodes[index].name) {
            for constraint in wanted { nodes[index].labels[constraint.label ?? ""] = constraint.value }
        }
    }

    /// The constraints that keep the services in their homes.
    var override: StackOverride {
        StackOverride(
            homeLabels.sorted { $0.key < $1.key }.map { service, label in
                StackOverride(service: service, ["deploy.placement.constraints": .list([.text("node.labels.\(label) == yes")])])
            })
    }

    /// Returns the labels of a node.
    ///
    /// - Parameter isOpen: true once all tasks have their places.
    func labels(of node: Node, isOpen: Bool) -> [String: String] {
        homeLabels.reduce(into: node.labels) { labels, home in
            if isOpen || homes[home.key, default: []].contains(node.name) { labels[home.value] = "yes" }
        }
    }
}
