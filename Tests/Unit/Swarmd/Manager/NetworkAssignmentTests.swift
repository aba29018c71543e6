import DockerAPI
import Orchestration
import SeededRandom
import SwarmModel
import SwarmRPC
import Testing

@testable import SwarmManager

/// Networks, endpoints and services as the manager sends them to nodes.
@Suite struct NetworkAssignmentTests {
    private static let time = Timestamp(nanoseconds: 1_795_252_502_000_000_000)

    private static func network(_ id: String, _ third: Int, isIngress: Bool = false) -> Network {
        Network(
            id: id, now: time,
            spec: NetworkSpec(
                name: "\(id)-name", driver: LogDriver(name: "overlay", options: [NetworkOption.mtu: "1400", "encrypted": ""]),
                isInternal: true, isIngress: isIngress), vni: 4096 + UInt32(third),
            subnets: [.init(block: "10.0.\(third).0/24", gateway: "10.0.\(third).1")])
    }

    private static func node(_ id: String, _ address: String) -> Node {
        var node = Node(
            id: id, now: time, role: .worker, availability: .active, address: address, certificateExpiry: time)
        node.state = .ready
        return node
    }

    private static func service(_ id: String, in networks: [String], publishes: Bool = false) -> Service {
        var service = Service(
            id: id, now: time,
            spec: ServiceSpec(
                name: "\(id)-name",
                taskTemplate: TaskSpec(networks: networks.map { NetworkAttachmentConfig(target: $0, aliases: ["www"]) })))
        service.endpoint = SwarmService.Endpoint(
            virtualIPs: networks.map { .init(networkID: $0, address: "10.0.1.2/24") })
        if publishes {
            let ports = [PortConfig(transport: "tcp", target: 80, published: 8080, publishMode: "ingress")]
            service.spec.endpoint = EndpointSpec(mode: "vip", ports: ports)
            service.endpoint?.ports = ports
            service.endpoint?.virtualIPs?.append(.init(networkID: "mesh", address: "10.0.0.9/24"))
        }
        return service
    }

    private static func task(_ id: String, of service: Service, on node: String, in network: String, _ address: String)
        -> TaskRecord
    {
        var task = TaskRecord(id: id, now: time, service: service, slot: 1, nodeID: node, desiredState: .running)
        task.status = TaskRecord.Status(state: .running, timestamp: time, message: "")
        task.networks = [.init(networkID: network, addresses: [address], aliases: ["www"])]
        return task
    }

    private static let web = service("web", in: ["front"], publishes: true)

    private static func peers(_ members: (String, String)...) -> [NetworkPeer] {
        members.map { NetworkPeer(networkID: $0, nodeID: $1, address: "10.0.1.9/24") }
    }

    private static var state: ClusterState {
        var state = ClusterState()
        for network in [network("mesh", 0, isIngress: true), network("front", 1), network("other", 2)] {
            state.networks[network.id] = Versioned(network, version: 1)
        }
        for node in [node("n1", "10.77.0.11"), node("n2", "10.77.0.12")] { state.nodes[node.id] = Versioned(node, version: 1) }
        for service in [web, service("db", in: ["other"])] { state.services[service.id] = Versioned(service, version: 1) }
        return state
    }

    private static func table() -> AssignmentTable {
        let table = AssignmentTable()
        table.replace(
            [task("a", of: web, on: "n1", in: "front", "10.0.1.3/24"), task("b", of: web, on: "n2", in: "front", "10.0.1.4/24")],
            peers: peers(("mesh", "n1"), ("mesh", "n2"), ("front", "n1"), ("front", "n2"), ("other", "n2")))
        return table
    }

    @Test func `a node receives its networks and all their members`() throws {
        let sent = Self.table().networks(of: "n1", in: Self.state)
        #expect(Set(sent.networks.keys) == ["mesh", "front"])
        let front = try #require(sent.networks["front"])
        #expect(
            front.vni == 4097 && front.subnet == "10.0.1.0/24" && front.gateway == "10.0.1.1" && front.address == "10.0.1.9/24")
        #expect(front.mtu == 1400 && front.isInternal && front.isEncrypted && !front.isIngress && front.dataPathPort == 4789)
        #expect(sent.networks["mesh"]?.isIngress == true)
        #expect(
            sent.peers[.init("front", "n2")]
                == PeerAssignment(networkID: "front", nodeID: "n2", underlay: "10.77.0.12", address: "10.0.1.9/24", isReady: true)
        )
        #expect(Set(sent.endpoints.keys) == [.init("front", "a"), .init("front", "b")])
        let other = try #require(sent.endpoints[.init("front", "b")])
        #expect(other.taskName == "web-name.1.b" && other.serviceName == "web-name" && other.aliases == ["www"])
        #expect(other.addresses == ["10.0.1.4/24"] && other.nodeID == "n2" && other.isReady)
        #expect(Set(sent.services.keys) == [.init("front", "web"), .init("mesh", "web")])
        #expect(sent.services[.init("front", "web")]?.virtualIP == "10.0.1.2/24")
        #expect(sent.services[.init("mesh", "web")]?.virtualIP == "10.0.0.9/24")
        #expect(sent.services[.init("mesh", "web")]?.ports.first?.published == 8080)
        #expect(Set(Self.table().networks(of: "n2", in: Self.state).networks.keys) == ["mesh", "front", "other"])
    }

    @Test(arguments: [
        ("db-{{.Task.Slot}}.{{.Node.Hostname}}", "db-1.host-2"), ("fixed", "fixed"), ("", nil), ("{{.Nope}}", nil),
    ])
    func `other nodes know a container's hostname and short ID`(_ hostname: String, _ expanded: String?) throws {
        var task = Self.task("b", of: Self.web, on: "n2", in: "front", "10.0.1.4/24")
        task.spec.container = ContainerSpec(image: "busybox", hostname: hostname)
        task.status.container = .init(id: String(repeating: "0123456789abcdef", count: 4))
        var state = Self.state
        state.nodes["n2"]?.value.description.hostname = "host-2"
        func aliases(_ task: TaskRecord) -> [String]? {
            let table = AssignmentTable()
            table.replace([task], peers: Self.peers(("front", "n1"), ("front", "n2")))
            return table.networks(of: "n1", in: state).endpoints[.init("front", "b")]?.aliases
        }
        #expect(aliases(task) == ["www", "0123456789ab"] + [expanded].compactMap { $0 })
        // A node cannot claim another container's name.
        task.status.container?.id = "database-server"
        #expect(aliases(task) == ["www"] + [expanded].compactMap { $0 })
        // Names of tasks that are starting or stopping lead nowhere.
        task.status.state = .starting
        #expect(aliases(task) == ["www"])
    }

    @Test func `encrypted networks distribute keys and key changes`() throws {
        let table = Self.table()
        var state = Self.state
        state.networks["mesh"]?.value.spec.driver?.options = nil
        var cursor = NetworkChangeLog.Cursor()
        func keys() throws -> [String: String?] {
            let changes = try #require(table.networkChanges(of: "n1", since: &cursor, in: state))
            return Dictionary(uniqueKeysWithValues: changes.peers.map { ("\($0.networkID) \($0.nodeID)", $0.tunnelKey) })
        }
        func report(_ key: UInt8) throws {
            let report = NodeReport(
                description: .init(), isServing: false, tunnelKey: [UInt8](repeating: key, count: 32))
            state.nodes["n2"]?.value.apply(try NodeReport(report.wire), sender: nil)
            state.topology += 1
        }
        #expect(try keys().values.allSatisfy { $0 == nil })
        try report(0)
        let zeros = String(repeating: "A", count: 43) + "="
        #expect(try keys() == ["front n2": zeros])
        try report(0)
        #expect(try keys() == [:])
        try report(255)
        #expect(try keys() == ["front n2": String(repeating: "/", count: 42) + "8="])
        // Nodes with an older version have no key.
        state.nodes["n2"]?.value.apply(NodeReport(description: .init(), isServing: false), sender: nil)
        state.topology += 1
        #expect(try keys() == ["front n2": nil])
    }

    @Test func `stopped tasks and tasks on lost nodes are not ready`() {
        let table = Self.table()
        var state = Self.state
        func isReady(_ task: String) -> Bool? { table.networks(of: "n1", in: state).endpoints[.init("front", task)]?.isReady }
        var stopping = Self.task("a", of: Self.web, on: "n1", in: "front", "10.0.1.3/24")
        stopping.desiredState = .shutdown
        table.apply(put: [stopping], remove: [])
        #expect(isReady("a") == false && isReady("b") == true)
        state.nodes["n2"]?.value.state = .down
        state.topology += 1
        #expect(isReady("b") == false)
        #expect(table.networks(of: "n1", in: state).peers[.init("front", "n2")]?.isReady == false)
        stopping.status.state = .shutdown
        table.apply(put: [stopping], remove: ["b"])
        #expect(isReady("a") == nil && isReady("b") == nil)
    }

    @Test func `a change wakes only the nodes of its network`() async {
        let table = Self.table()
        table.apply(put: [], remove: [], [Change.peer(NetworkPeer(networkID: "mesh", nodeID: "n3", address: "10.0.0.7/24"))])
        @Sendable func wakes(_ node: String, _ change: @escaping @Sendable () -> Void) async -> Bool {
            await withTaskGroup(of: Bool.self) { group in
                group.addTask {
                    var changes = table.changes(of: node).makeAsyncIterator()
                    // The first element is yielded on subscription.
                    await changes.next()
                    change()
                    return await changes.next() != nil
                }
                group.addTask {
                    try? await Task.sleep(for: .milliseconds(100))
                    return false
                }
                defer { group.cancelAll() }
                return await group.next() ?? false
            }
        }
        let starting = Self.task("c", of: Self.web, on: "n2", in: "front", "10.0.1.5/24")
        var again = starting
        again.status.message = "again"
        let same = again
        let wakesOnStart = await wakes("n1") { table.apply(put: [starting], remove: []) }
        let strangerWakes = await wakes("n3") {
            table.apply(put: [Self.task("d", of: Self.web, on: "n2", in: "front", "10.0.1.6/24")], remove: [])
        }
        let wakesOnNothing = await wakes("n1") { table.apply(put: [same], remove: []) }
        let wakesOnEnd = await wakes("n1") { table.apply(put: [], remove: ["c"]) }
        #expect(wakesOnStart && wakesOnEnd)
        #expect(!strangerWakes)
        #expect(!wakesOnNothing, "others see no difference")

        table.apply(Self.state)
        var state = Self.state
        state.topology += 1
        state.nodes["n4"] = Versioned(Self.node("n4", "10.77.0.14"), version: 2)
        let wakesOnStranger = await wakes("n1") { [state] in table.apply(state) }
        state.topology += 1
        state.nodes["n2"]?.value.state = .down
        let wakesOnFailure = await wakes("n1") { [state] in table.apply(state) }
        state.topology += 1
        state.networks["front"] = nil
        let wakesOnRemoval = await wakes("n1") { [state] in table.apply(state) }
        #expect(!wakesOnStranger && wakesOnFailure && wakesOnRemoval)
    }

    @Test func `network changes follow a complete first message`() throws {
        let (table, state) = (Self.table(), Self.state)
        var tracker = AssignmentTracker()
        var cursor = NetworkChangeLog.Cursor()
        func changes() throws -> NetworkChanges { try #require(table.networkChanges(of: "n1", since: &cursor, in: state)) }
        let first = tracker.next([], network: try changes(), in: state)
        #expect(first?.isComplete == true && first?.network.networks.map(\.id) == ["front", "mesh"])
        #expect(tracker.next([], network: try changes(), in: state) == nil)
        table.apply(
            put: [], remove: ["b"],
            [Change.removePeer(network: "front", node: "n2"), .removePeer(network: "mesh", node: "n1")])
        let next = tracker.next([], network: try changes(), in: state)
        #expect(next?.isComplete == false && next?.network.removedEndpoints == [.init("front", "b")])
        #expect(next?.network.removedNetworks == ["mesh"] && next?.network.networks == [])
        #expect(next?.network.removedServices == [.init("mesh", "web")])
    }

    /// Returns random network assignments.
    private static func some(_ random: inout SeededRandom) -> NodeNetworks {
        var result = NodeNetworks()
        for third in 0..<4 where Bool.random(using: &random) {
            let network = network("w\(third)", third)
            result.networks[network.id] = NetworkAssignment(
                network, subnet: network.subnets[0], address: "10.0.\(third).\(Int.random(in: 2...4, using: &random))/24",
                dataPathPort: 4789)
            for number in 0..<5 where Bool.random(using: &random) {
                let key = NodeNetworks.Key(network.id, "x\(number)")
                let isReady = Bool.random(using: &random)
                result.peers[key] = PeerAssignment(
                    networkID: key.network, nodeID: key.member, underlay: "10.77.0.\(number)", address: "10.0.0.5/24",
                    isReady: isReady)
                var task = task(key.member, of: web, on: "n1", in: network.id, "10.0.1.\(number)/24")
                if isReady { task.desiredState = .shutdown }
                result.endpoints[key] = EndpointAssignment(task, task.networks[0], on: nil)
                result.services[key] = ServiceAssignment(service(key.member, in: [network.id], publishes: isReady), in: network)
            }
        }
        return result
    }

    @Test(arguments: 1...UInt64(30))
    func `applying the changes reproduces the manager's state`(_ seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var (manager, node) = (NodeNetworks(), NodeNetworks())
        for step in 0..<20 {
            let next = Self.some(&random)
            var assignments = Assignments(isComplete: false)
            assignments.network = NetworkChanges(from: manager, to: next)
            #expect(assignments.isEmpty == (manager == next), "step \(step)")
            manager = next
            // Encoded and decoded.
            var taken = Assignments(isComplete: false)
            for message in try assignments.wire() { try taken.append(message) }
            node.apply(taken.network)
            #expect(node == manager, "step \(step)")
        }
    }

    /// Computes the complete assignment from scratch.
    private static func whole(_ node: String, _ tasks: [TaskRecord], _ peers: [NetworkPeer], _ state: ClusterState)
        -> NodeNetworks
    {
        var result = NodeNetworks()
        for own in peers where own.nodeID == node {
            guard let network = state.networks[own.networkID]?.value else { continue }
            result.networks[network.id] = NetworkAssignment(
                network, subnet: network.subnets[0], address: own.address, dataPathPort: 4789)
            for peer in peers where peer.networkID == network.id {
                let host = state.nodes[peer.nodeID]?.value
                result.peers[.init(network.id, peer.nodeID)] = PeerAssignment(
                    networkID: network.id, nodeID: peer.nodeID, underlay: host?.underlay ?? "", address: peer.address,
                    isReady: host?.state == .ready)
            }
            for task in tasks where !task.status.state.isTerminal {
                for attachment in task.networks where attachment.networkID == network.id {
                    result.endpoints[.init(network.id, task.id)] = EndpointAssignment(
                        task, attachment, on: task.nodeID.flatMap { state.nodes[$0]?.value })
                }
            }
            for service in state.services.values.map(\.value) {
                let isIn =
                    network.isIngress
                    ? service.spec.endpoint?.hasIngressPorts ?? false
                    : service.spec.taskTemplate.networkIDs.contains(network.id)
                if isIn { result.services[.init(network.id, service.id)] = ServiceAssignment(service, in: network) }
            }
        }
        return result
    }

    /// Sessions read at different times, some of them across a reload of the table.
    @Test(arguments: 1...UInt64(30))
    func `incremental changes add up to the complete state`(_ seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let table = AssignmentTable()
        var state = Self.state
        var tasks: [String: TaskRecord] = [:]
        var peers: [String: NetworkPeer] = [:]
        var sessions: [(node: String, cursor: NetworkChangeLog.Cursor, sent: NodeNetworks)] = []
        for node in ["n1", "n2", "n1"] { sessions.append((node, NetworkChangeLog.Cursor(), NodeNetworks())) }
        table.replace([])
        for step in 0..<200 {
            let network = ["mesh", "front", "other"].randomElement(using: &random) ?? "front"
            let node = ["n1", "n2"].randomElement(using: &random) ?? "n1"
            let number = UInt64.random(in: 0..<6, using: &random)
            switch Int.random(in: 0..<10, using: &random) {
            case 0, 1:
                let peer = NetworkPeer(networkID: network, nodeID: node, address: "10.0.1.\(number)/24")
                peers[network + node] = peer
                table.apply(put: [], remove: [], [Change.peer(peer)])
            case 2:
                peers[network + node] = nil
                table.apply(put: [], remove: [], [Change.removePeer(network: network, node: node)])
            case 3, 4, 5:
                var task = tasks["t\(number)"] ?? Self.task("t\(number)", of: Self.web, on: node, in: network, "10.0.1.3/24")
                task.status.state = [.assigned, .running, .failed].randomElement(using: &random) ?? .running
                tasks[task.id] = task
                table.apply(put: [task], remove: [])
            case 6:
                tasks["t\(number)"] = nil
                table.apply(put: [], remove: ["t\(number)"])
            case 7:
                state.nodes[node]?.value.state = Bool.random(using: &random) ? .ready : .down
                state.topology += 1
            case 8:
                let version = UInt64(step) + 2
                state.services["s\(number)"] =
                    Bool.random(using: &random)
                    ? nil : Versioned(Self.service("s\(number)", in: [network], publishes: true), version: version)
                state.topology += 1
            default: table.replace(Array(tasks.values), peers: Array(peers.values))
            }
            for index in sessions.indices where Bool.random(using: &random) {
                let changes = table.networkChanges(of: sessions[index].node, since: &sessions[index].cursor, in: state)
                sessions[index].sent.apply(try #require(changes))
                let whole = Self.whole(sessions[index].node, Array(tasks.values), Array(peers.values), state)
                #expect(sessions[index].sent == whole, "seed \(seed), step \(step), session \(index)")
            }
        }
    }

    @Test func `a session that falls too far behind must start over`() throws {
        let (table, state) = (Self.table(), Self.state)
        var (late, timely) = (NetworkChangeLog.Cursor(), NetworkChangeLog.Cursor())
        for number in 0..<20_000 {
            let task = Self.task("x\(number)", of: Self.web, on: "n2", in: "front", "10.0.1.7/24")
            table.apply(put: [task], remove: [])
            table.apply(put: [], remove: [task.id])
            if number.isMultiple(of: 500) {
                _ = try #require(table.networkChanges(of: "n1", since: &timely, in: state))
            }
            if number == 0 { _ = table.networkChanges(of: "n1", since: &late, in: state) }
        }
        #expect(table.networkChanges(of: "n1", since: &late, in: state) == nil)
    }
}

extension AssignmentTable {
    /// Returns everything that a node's data plane needs.
    fileprivate func networks(of node: String, in state: ClusterState) -> NodeNetworks {
        var (result, cursor) = (NodeNetworks(), NetworkChangeLog.Cursor())
        result.apply(networkChanges(of: node, since: &cursor, in: state) ?? NetworkChanges())
        return result
    }
}
