import DockerAPI
import Foundation
import FoundationXML
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct GraphTests {
    /// A running lab with services and tasks. The last worker is stopped.
    static func snapshot(managers: Int = 3, workers: Int = 4, extra: String = "") -> SwarmState {
        var machines: [SwarmState.Machine] = []
        for index in 1...(managers + workers) {
            let isManager = index <= managers
            let name = (isManager ? "manager-\(index)" : "worker-\(index - managers)") + extra
            let isDown = index == managers + workers && workers > 1
            machines.append(
                .init(
                    name: name, role: isManager ? .manager : .worker,
                    machine: .init(
                        name: name, state: isDown ? .stopped : .running, address: "192.168.99.\(100 + index)"),
                    node: SwarmNode(
                        id: "n\(index)", hostname: name, role: isManager ? .manager : .worker,
                        availability: index == 1 ? "drain" : "active", state: isDown ? "down" : "ready",
                        labels: index == 2 ? ["disk": "ssd", "zone": "a<b>\(extra)"] : [:], isLeader: index == 1),
                    swarm: isDown ? nil : "active"))
        }
        let services = [
            service(
                "s1", "web\(extra)", "xataz/nginx:mainline", .init(replicated: .init(replicas: 7)),
                ports: [PortConfig(transport: "tcp", target: 8080, published: 80)]),
            service("s2", "agent", "busybox", .init(global: .init())),
            service(
                "s3", "a-service-with-quite-a-long-name", "registry.example.org/some/very/long/image/name:with-a-tag",
                .init(replicated: .init(replicas: 2))),
        ]
        let count = managers + workers
        var tasks = (1...7).map {
            task("t\($0)", of: "s1", slot: $0, on: "n\($0 % max(1, count - 1) + 1)", state: $0 == 7 ? "preparing" : "running")
        }
        tasks += (1..<count).map { task("g\($0)", of: "s2", on: "n\($0)") }
        tasks += [task("l", of: "s3", slot: 1, on: "n2")]
        var state = SwarmState(nodes: machines.compactMap(\.node), services: services, tasks: tasks)
        state.name = "ha-lab\(extra)"
        state.machines = machines
        state.networks = ["backend", "ingress"]
        return state
    }

    private static func service(
        _ id: String, _ name: String, _ image: String, _ mode: ServiceMode, ports: [PortConfig]? = nil
    ) -> SwarmService {
        SwarmService(
            id: id, spec: ServiceSpec(name: name, taskTemplate: TaskSpec(container: ContainerSpec(image: image)), mode: mode),
            endpoint: SwarmService.Endpoint(ports: ports))
    }

    private static func task(
        _ id: String, of service: String, slot: Int? = nil, on node: String, state: String = "running"
    ) -> SwarmTask {
        SwarmTask(
            id: id, serviceID: service, slot: slot, nodeID: node, status: .init(state: state), desiredState: "running")
    }

    @Test(arguments: ["", "\"<&>'\u{1B}"]) func `the SVG is well-formed`(extra: String) throws {
        let document = try XMLDocument(data: Data(SVGGraph(Self.snapshot(extra: extra)).document.utf8))
        #expect(document.rootElement()?.name == "svg")
        let texts = document.rootElement().map(Self.texts) ?? []
        #expect(texts.contains { $0.hasPrefix("ha-lab") })
        #expect(texts.contains("192.168.99.101"))
        #expect(texts.contains("Leader"))
        #expect(texts.contains { $0.contains("drain") })
        #expect(texts.count { $0 == "agent" } == 7, "six tasks of the global service and its line in the list")
    }

    @Test func `all cards lie inside the image`() throws {
        for (managers, workers) in [(1, 0), (1, 2), (3, 4), (5, 12)] {
            let document = try XMLDocument(
                data: Data(SVGGraph(Self.snapshot(managers: managers, workers: workers)).document.utf8))
            let root = try #require(document.rootElement())
            let size = ["width", "height"].map { Int(root.attribute(forName: $0)?.stringValue ?? "") ?? 0 }
            for group in root.elements(forName: "g") {
                guard let place = group.attribute(forName: "transform")?.stringValue else { continue }
                let corner = try Pattern("[0-9]+").values(in: place).compactMap { Int($0) }
                let card = try #require(group.elements(forName: "rect").first)
                let extent = ["width", "height"].map { Int(card.attribute(forName: $0)?.stringValue ?? "") ?? 0 }
                #expect(corner.count == 2 && corner[0] + extent[0] <= size[0] && corner[1] + extent[1] <= size[1])
            }
        }
    }

    @Test func `a lab that is not up is drawn from its file`() throws {
        let (topology, _) = TopologyReader.read("name: t\nmanagers: 1\nworkers: 2\n")
        let svg = SVGGraph(SwarmState(try #require(topology))).document
        #expect(svg.contains("from the lab file"))
        #expect(svg.contains(">worker-2<"))
    }

    @Test func `the Mermaid chart escapes names`() {
        let chart = MermaidGraph(Self.snapshot(managers: 1, workers: 2)).document
        #expect(chart.contains("flowchart TB"))
        #expect(chart.contains("managers0[\"<b>manager-1</b><br/>Leader · 192.168.99.101 · drain"))
        #expect(chart.contains("managers --> workers"))
        #expect(chart.contains(":::down"))
        let nasty = MermaidGraph(Self.snapshot(managers: 1, workers: 1, extra: "\"]<b>;#")).document
        #expect(!nasty.contains("\"]<b>;#"))
        #expect(nasty.contains("#34;#93;#60;b#62;#59;#35;"))
    }

    private static func texts(_ element: XMLElement) -> [String] {
        (element.children ?? []).compactMap { $0 as? XMLElement }.flatMap { child in
            (child.name == "text" ? [child.stringValue ?? ""] : []) + texts(child)
        }
    }
}
