import DockerAPI
import SwarmModel
import Testing

@testable import Orchestration

/// Address allocation for services, tasks and nodes.
@Suite struct NetworkAddressTests {
    private struct Harness {
        var leader: Orchestrator
        var tasks: [String: TaskRecord] = [:]
        var services: [String: Service] = [:]
        var peers: [String: String] = [:]
        var now = Fixture.start

        init(_ networks: [Network], nodes: Int = 2) {
            var serial = 0
            leader = Orchestrator {
                serial += 1
                return "t\(serial)"
            }
            for network in networks { leader.put(network) }
            for number in 1...nodes { leader.put(Fixture.node("n\(number)")) }
        }

        mutating func decide() {
            repeat {
                for change in leader.decide(now: now) {
                    switch change {
                    case .create(let task), .update(let task): tasks[task.id] = task
                    case .deleteTask(let id): tasks[id] = nil
                    case .service(let service): services[service.id] = service
                    case .deleteService(let id): services[id] = nil
                    case .peer(let peer): peers["\(peer.networkID)/\(peer.nodeID)"] = peer.address
                    case .removePeer(let network, let node): peers["\(network)/\(node)"] = nil
                    }
                }
            } while leader.wake.map { $0 <= now } ?? false
        }

        mutating func end(_ id: String, _ state: TaskState) {
            tasks[id]?.status = TaskRecord.Status(state: state, timestamp: now, message: "")
            if let task = tasks[id] { leader.put(task, now: now) }
            decide()
        }

        func addresses(in network: String) -> [String] {
            tasks.values.sorted { ($0.slot ?? 0) < ($1.slot ?? 0) }
                .compactMap { $0.networks.first { $0.networkID == network }?.addresses.first }
        }
    }

    private func service(_ count: UInt64, _ networks: String..., endpoint: EndpointSpec? = nil) -> Service {
        var service = Fixture.service("web", Fixture.replicated(count))
        service.spec.taskTemplate.networks = networks.map { NetworkAttachmentConfig(target: $0, aliases: ["www"]) }
        service.spec.endpoint = endpoint
        return service
    }

    @Test func `services, tasks and nodes get addresses`() throws {
        var harness = Harness([Fixture.network("front", "10.0.1.0/24")])
        harness.leader.put(service(2, "front"))
        harness.decide()
        #expect(harness.services["web"]?.endpoint?.virtualIPs == [.init(networkID: "front", address: "10.0.1.2/24")])
        #expect(harness.addresses(in: "front") == ["10.0.1.3/24", "10.0.1.4/24"])
        #expect(harness.peers == ["front/n1": "10.0.1.5/24", "front/n2": "10.0.1.6/24"])
        #expect(harness.tasks.values.allSatisfy { $0.status.state == .assigned && $0.networks.first?.aliases == ["www"] })
    }

    @Test func `nodes and published services join the ingress network`() {
        var harness = Harness(Fixture.networks, nodes: 3)
        harness.leader.put(service(1, "front", endpoint: Fixture.published))
        harness.decide()
        #expect(harness.peers.keys.filter { $0.hasPrefix("ingress/") }.count == 3)
        #expect(harness.services["web"]?.endpoint?.virtualIPs?.map(\.networkID) == ["front", "ingress"])
        #expect(harness.tasks.values.first?.networks.map(\.networkID) == ["front", "ingress"])
    }

    @Test func `tasks of a dnsrr service have addresses, the service none`() {
        var harness = Harness([Fixture.network("front", "10.0.1.0/24")])
        var service = service(1, "front", endpoint: EndpointSpec(mode: "dnsrr"))
        harness.leader.put(service)
        harness.decide()
        #expect(harness.services["web"]?.endpoint?.virtualIPs == nil && harness.addresses(in: "front").count == 1)
        // Changing the mode adds and removes the virtual IP.
        service.spec.endpoint = EndpointSpec(mode: "vip")
        service.specVersion += 1
        harness.leader.put(service)
        harness.decide()
        #expect(harness.services["web"]?.endpoint?.virtualIPs?.count == 1)
        var back = harness.services["web"] ?? service
        back.spec.endpoint = EndpointSpec(mode: "dnsrr")
        back.specVersion += 1
        harness.leader.put(back)
        harness.decide()
        #expect(harness.services["web"]?.endpoint?.virtualIPs == nil)
    }

    /// The gateway, the service and the node use three addresses of each subnet.
    @Test(arguments: [("10.0.1.0/29", 3), ("10.0.1.0/24", 251)])
    func `tasks wait when a network is full`(_ subnet: String, _ room: Int) throws {
        var harness = Harness([Fixture.network("tiny", subnet)], nodes: 1)
        harness.leader.put(service(UInt64(room + 2), "tiny"))
        harness.decide()
        let waiting = harness.tasks.values.filter { $0.status.state == .new }
        #expect(harness.tasks.values.count { $0.status.state == .assigned } == room && !waiting.isEmpty)
        #expect(waiting.allSatisfy { $0.status.error.isEmpty && $0.networks.isEmpty && $0.nodeID == nil })
        // A task that ends makes room for another.
        let ended = try #require(harness.tasks.values.first { $0.status.state == .assigned })
        harness.end(ended.id, .failed)
        let placed = harness.tasks.values.filter { $0.status.state == .assigned }
        #expect(placed.count == room)
        #expect(placed.contains { $0.networks.first?.addresses == ended.networks.first?.addresses })
    }

    @Test func `a service gets an address as soon as one is released`() throws {
        var harness = Harness([Fixture.network("tiny", "10.0.1.0/29")], nodes: 1)
        harness.leader.put(service(4, "tiny"))
        harness.decide()
        var second = Fixture.service("late", Fixture.replicated(1))
        second.spec.taskTemplate.networks = Fixture.attachments("tiny")
        harness.leader.put(second)
        harness.decide()
        #expect(harness.services["late"]?.allocationError?.hasPrefix("could not find an available IP") == true)
        let task = try #require(harness.tasks.values.first { $0.serviceID == "late" })
        #expect(task.status.state == .new)
        var smaller = harness.services["web"] ?? service(4, "tiny")
        smaller.spec.mode = Fixture.replicated(1)
        smaller.specVersion += 1
        harness.leader.put(smaller)
        harness.decide()
        for task in harness.tasks.values where task.desiredState > .running && task.status.state == .assigned {
            harness.end(task.id, .shutdown)
        }
        #expect(harness.services["late"]?.allocationError == nil && harness.services["late"]?.endpoint?.virtualIPs?.count == 1)
        #expect(harness.tasks.values.first { $0.serviceID == "late" && $0.desiredState == .running }?.status.state == .assigned)
    }

    /// The subnet has six addresses: for the gateway, two services, the node, and two tasks.
    @Test(arguments: [1, 3] as [UInt64])
    func `pending tasks hold their addresses`(pending: UInt64) throws {
        var harness = Harness([Fixture.network("tiny", "10.0.1.0/29")], nodes: 1)
        var stuck = service(pending, "tiny")
        stuck.spec.taskTemplate.placement = Placement(constraints: ["node.labels.zone==none"])
        harness.leader.put(stuck)
        harness.decide()
        #expect(harness.addresses(in: "tiny").count == Int(pending) && harness.peers.isEmpty)

        var late = Fixture.service("late", Fixture.replicated(1))
        late.spec.taskTemplate.networks = Fixture.attachments("tiny")
        harness.leader.put(late)
        harness.decide()
        let task = try #require(harness.tasks.values.first { $0.serviceID == "late" })
        let isFull = pending == 3
        #expect(task.status.state == (isFull ? .new : .assigned) && task.status.error.isEmpty)

        stuck.isRemoved = true
        harness.leader.put(stuck)
        harness.decide()
        #expect(harness.tasks.values.map(\.status.state) == [.assigned])
    }

    @Test func `a task is rejected if the tasks have left no address for its node`() throws {
        var harness = Harness([Fixture.network("tiny", "10.0.1.0/29")], nodes: 1)
        harness.leader.put(service(4, "tiny"))
        harness.decide()
        let states = harness.tasks.values.map(\.status.state).sorted()
        #expect(states == [.new, .assigned, .assigned, .assigned, .rejected], "the node takes the rejected task's address")
        let rejected = try #require(harness.tasks.values.first { $0.status.state == .rejected })
        #expect(rejected.status.error.hasPrefix("node is missing network attachments") && rejected.desiredState == .shutdown)
    }

    @Test func `a node leaves a network with its last task`() throws {
        var harness = Harness(Fixture.networks, nodes: 2)
        harness.leader.put(service(2, "front"))
        harness.decide()
        #expect(Set(harness.peers.keys) == ["ingress/n1", "ingress/n2", "front/n1", "front/n2"])
        var removed = harness.services["web"] ?? service(2, "front")
        removed.isRemoved = true
        harness.leader.put(removed)
        harness.decide()
        #expect(harness.peers["front/n1"] != nil, "the task is still running")
        for id in harness.tasks.keys.sorted() { harness.end(id, .shutdown) }
        #expect(Set(harness.peers.keys) == ["ingress/n1", "ingress/n2"] && harness.services.isEmpty)
        harness.leader.removeNode("n2")
        harness.decide()
        #expect(Set(harness.peers.keys) == ["ingress/n1"])
    }
}
