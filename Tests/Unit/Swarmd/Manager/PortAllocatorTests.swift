import DockerAPI
import Orchestration
import SwarmModel
import SwarmStore
import Testing

@testable import SwarmManager

@Suite struct PortAllocatorTests {
    private let fixture = ControlFixture()

    private func published(_ name: String, in fixture: ControlFixture? = nil) async throws -> [UInt32] {
        try await (fixture ?? self.fixture).control.service(name).endpoint?.ports?.map { $0.published ?? 0 } ?? []
    }

    private func inUse(_ port: Int, _ name: String, _ id: String, _ kind: String) -> APIError {
        APIError(
            400,
            "rpc error: code = InvalidArgument desc = port '\(port)' is already in use by service '\(name)' (\(id)) as \(kind) port"
        )
    }

    @Test func `only one service can publish an ingress port`() async throws {
        let id = try await fixture.create("a", ControlFixture.publish(ControlFixture.port(8080)))
        let refused = inUse(8080, "a", id, "an ingress")
        #expect(await refusal { try await fixture.create("b", ControlFixture.publish(ControlFixture.port(8080))) } == refused)
        #expect(
            await refusal { try await fixture.create("b", ControlFixture.publish(ControlFixture.port(8080, mode: "host"))) }
                == refused)
        try await fixture.create("b", ControlFixture.publish(ControlFixture.port(8080, transport: "udp")))
        #expect(
            await refusal { try await fixture.update("b") { ControlFixture.publish(ControlFixture.port(8080))(&$0) } } == refused)
    }

    @Test func `several services can publish the same host port`() async throws {
        let id = try await fixture.create("a", ControlFixture.publish(ControlFixture.port(8080, mode: "host")))
        try await fixture.create("b", ControlFixture.publish(ControlFixture.port(8080, mode: "host")))
        let refused = await refusal { try await fixture.create("c", ControlFixture.publish(ControlFixture.port(8080))) }
        let other = try await fixture.control.service("b").id
        #expect(refused == inUse(8080, "a", id, "a host-published") || refused == inUse(8080, "b", other, "a host-published"))
        // The node chooses a port by itself.
        try await fixture.create("d", ControlFixture.publish(ControlFixture.port(nil, mode: "host")))
        #expect(try await published("d") == [0])
    }

    @Test func `unspecified ports are allocated`() async throws {
        try await fixture.create("a", ControlFixture.publish(ControlFixture.port(nil), ControlFixture.port(nil, to: 81)))
        try await fixture.create(
            "b", ControlFixture.publish(ControlFixture.port(nil), ControlFixture.port(nil, transport: "udp")))
        let (a, b) = (try await published("a"), try await published("b"))
        #expect(Set(a + [b[0]]).count == 3)
        #expect((a + b).allSatisfy { (30_000...32_767).contains($0) })
        // An allocated port does not appear in the spec.
        #expect(try await fixture.control.service("a").spec.endpoint?.ports?.map(\.published) == [nil, nil])
        // A request for an allocated port is refused like any other.
        #expect(await refusal { try await fixture.create("c", ControlFixture.publish(ControlFixture.port(a[0]))) }?.status == 400)
    }

    @Test func `a service keeps its allocated ports`() async throws {
        try await fixture.create("a", ControlFixture.publish(ControlFixture.port(nil), ControlFixture.port(nil, to: 81)))
        let before = try await published("a")
        try await fixture.update("a") { $0.taskTemplate.container?.image = "other" }
        #expect(try await published("a") == before)
        // Also if the ports are reordered, or one is removed.
        try await fixture.update("a", ControlFixture.publish(ControlFixture.port(nil, to: 81), ControlFixture.port(nil)))
        #expect(try await published("a") == before.reversed())
        try await fixture.update("a", ControlFixture.publish(ControlFixture.port(nil, to: 81)))
        #expect(try await published("a") == [before[1]])
        // Other services get released ports.
        try await fixture.create("b", ControlFixture.publish(ControlFixture.port(nil)))
        #expect(try await published("b") == [before[0]])
    }

    @Test func `an allocated port yields to an explicit one`() async throws {
        try await fixture.create("a", ControlFixture.publish(ControlFixture.port(nil)))
        try await fixture.update("a", ControlFixture.publish(ControlFixture.port(nil), ControlFixture.port(30_000, to: 81)))
        let ports = try await published("a")
        #expect(ports[1] == 30_000 && ports[0] != 30_000)
    }

    @Test func `a rollback restores the ports unless they are taken`() async throws {
        try await fixture.create("a", ControlFixture.publish(ControlFixture.port(8080)))
        try await fixture.update("a", ControlFixture.publish(ControlFixture.port(8081)))
        let id = try await fixture.create("b", ControlFixture.publish(ControlFixture.port(8080)))
        #expect(await refusal { try await fixture.update("a", isRollback: true) } == inUse(8080, "b", id, "an ingress"))
        try await fixture.control.removeService("b")
        try await fixture.update("a", isRollback: true)
        #expect(try await published("a") == [8080])
    }

    @Test func `ports stay reserved while a rollback may need them`() async throws {
        let id = try await fixture.create("a") {
            $0.updateConfig = UpdateConfig(failureAction: "rollback")
            $0.endpoint = EndpointSpec(ports: [ControlFixture.port(8080)])
        }
        try await fixture.update("a", ControlFixture.publish(ControlFixture.port(8081)))
        #expect(
            await refusal { try await fixture.create("b", ControlFixture.publish(ControlFixture.port(8080))) }
                == inUse(8080, "a", id, "an ingress"))
        // Until the update has finished.
        var service = try #require(try await fixture.objects.service(id)).value
        service.updateStatus = SwarmService.UpdateStatus(state: "completed")
        try await fixture.put(service)
        try await fixture.create("b", ControlFixture.publish(ControlFixture.port(8080)))
    }

    @Test func `a rollback restores allocated ports`() async throws {
        try await fixture.create("a", ControlFixture.publish(ControlFixture.port(nil)))
        let chosen = try await published("a")
        try await fixture.update("a") { $0.endpoint = nil }
        #expect(try await published("a") == [])
        try await fixture.update("a", isRollback: true)
        #expect(try await published("a") == chosen)
    }

    @Test func `running out of ports is an error`() async throws {
        let all = PortAllocator.dynamic.map { ControlFixture.port($0) }
        try await fixture.create("all") { $0.endpoint = EndpointSpec(ports: all) }
        #expect(await refusal { try await fixture.create("b", ControlFixture.publish(ControlFixture.port(nil))) }?.status == 400)
        try await fixture.create("c", ControlFixture.publish(ControlFixture.port(nil, transport: "sctp")))
    }

    @Test func `two managers never allocate the same port`() async throws {
        // Another manager creates a service between reading and writing, three times.
        let store = InterruptedStore()
        let fixture = ControlFixture(store)
        for number in 1...3 {
            store.interrupt { base in
                try await ControlFixture(base).create("other\(number)", ControlFixture.publish(ControlFixture.port(nil)))
            }
        }
        try await fixture.create("mine", ControlFixture.publish(ControlFixture.port(nil)))
        #expect(try await published("mine", in: fixture) == [30_003])
        // If both request the same port, one is refused.
        store.interrupt { base in try await ControlFixture(base).create("first", ControlFixture.publish(ControlFixture.port(80)))
        }
        let refused = await refusal { try await fixture.create("second", ControlFixture.publish(ControlFixture.port(80))) }
        let id = try await fixture.control.service("first").id
        #expect(refused == inUse(80, "first", id, "an ingress"))
    }

    @Test func `concurrent services all get different ports`() async throws {
        let fixture = fixture
        await withTaskGroup(of: Void.self) { group in
            for number in 0..<24 {
                group.addTask { _ = try? await fixture.create("s\(number)", ControlFixture.publish(ControlFixture.port(nil))) }
            }
        }
        let services = try await fixture.control.services()
        let ports = services.flatMap { $0.endpoint?.ports ?? [] }.compactMap(\.published)
        #expect(services.count == 24)
        #expect(Set(ports).count == 24)
    }
}
