import FoundationEssentials
import SwarmModel
import SwarmStore
import Testing

@testable import DockerAPI
@testable import SwarmManager

/// Services through the control API.
@Suite struct ServiceControlTests {
    private let fixture = ControlFixture()
    private var control: Control { fixture.control }

    @Test func `a service is found by ID, name or ID prefix`() async throws {
        let id = try await fixture.create("web")
        #expect(try await control.service("web").id == id)
        #expect(try await control.service(id).spec.name == "web")
        #expect(try await control.service(String(id.prefix(12))).id == id)
        #expect(await refusal { _ = try await control.service("we") } == APIError(404, "service we not found"))
        #expect(await refusal { _ = try await control.service("") } == APIError(404, "service  not found"))
        // A name takes precedence over another service's ID prefix.
        let other = try await fixture.create(String(id.prefix(3)))
        #expect(try await control.service(String(id.prefix(3))).id == other)
    }

    @Test func `service names are unique regardless of case`() async throws {
        try await fixture.create("web")
        let taken = APIError(
            409, "rpc error: code = AlreadyExists desc = name conflicts with an existing object: service web already exists")
        #expect(await refusal { try await fixture.create("web") } == taken)
        #expect(await refusal { try await fixture.create("WEB") }?.status == 409)
    }

    @Test func `of two concurrent services with one name one is created`() async throws {
        let store = InterruptedStore()
        let fixture = ControlFixture(store)
        store.interrupt { base in try await ControlFixture(base).create("web") }
        #expect(await refusal { try await fixture.create("web") }?.status == 409)
        #expect(try await fixture.control.services().count == 1)
    }

    @Test func `an unnamed service gets a random name`() async throws {
        let id = try await fixture.control.createService(ControlFixture.spec(nil)).id
        let name = try #require(try await control.services().first?.spec.name)
        #expect(name.split(separator: "_").count == 2)
        #expect(try await control.service(name).id == id)
    }

    @Test func `a removed service is hidden and frees its name and port`() async throws {
        let id = try await fixture.create("web", ControlFixture.publish(ControlFixture.port(80)))
        try await control.removeService("web")
        #expect(try await control.services().isEmpty)
        #expect(await refusal { _ = try await control.service(id) } == APIError(404, "service \(id) not found"))
        #expect(await refusal { try await control.removeService("web") } == APIError(404, "service web not found"))
        // The leader still sees it until its tasks have stopped.
        #expect(try await fixture.objects.service(id)?.value.isRemoved == true)
        // Name and port are available at once.
        let next = try await fixture.create("web", ControlFixture.publish(ControlFixture.port(80)))
        #expect(next != id)
    }

    @Test func `an update keeps the previous spec`() async throws {
        let id = try await fixture.create("web")
        try await fixture.update("web") { $0.taskTemplate.container?.image = "nginx:2" }
        let shown = try await control.service("web")
        #expect(shown.spec.taskTemplate.container?.image == "nginx:2")
        #expect(shown.previousSpec?.taskTemplate.container?.image == "nginx")
        let service = try #require(try await fixture.objects.service(id)).value
        #expect((service.specVersion, service.previousSpecVersion) == (2, 1))
    }

    @Test func `only a service with an address or a port shows an endpoint`() async throws {
        try await fixture.create("names") { $0.endpoint = EndpointSpec(mode: "dnsrr") }
        #expect(try await control.service("names").endpoint?.spec == EndpointSpec())
        let port = ControlFixture.port(80, mode: "host")
        try await fixture.create("web") { $0.endpoint = EndpointSpec(mode: "dnsrr", ports: [port]) }
        #expect(try await control.service("web").endpoint?.spec?.mode == "dnsrr")
    }

    @Test func `an update of an outdated version is refused`() async throws {
        try await fixture.create("web")
        let old = try await control.service("web")
        try await fixture.update("web") { $0.labels = ["a": "b"] }
        let late = await refusal {
            try await control.updateService("web", ServiceUpdate(version: old.version.index, spec: old.spec))
        }
        #expect(late == APIError(500, "rpc error: code = Unknown desc = update out of sequence"))
        #expect(try await control.service("web").spec.labels == ["a": "b"])
    }

    @Test func `of two concurrent updates the second is refused`() async throws {
        let store = InterruptedStore({ _ in })
        let fixture = ControlFixture(store)
        try await fixture.create("web")
        store.interrupt { base in try await ControlFixture(base).update("web") { $0.labels = ["first": ""] } }
        #expect(await refusal { try await fixture.update("web") { $0.labels = ["second": ""] } } == .outOfSequence)
        #expect(try await fixture.control.service("web").spec.labels == ["first": ""])
    }

    @Test func `a rollback swaps the specs and reports its status`() async throws {
        let id = try await fixture.create("web") { $0.taskTemplate.container?.image = "one" }
        #expect(
            await refusal { try await fixture.update("web", isRollback: true) }
                == APIError(
                    400, "rpc error: code = FailedPrecondition desc = service \(id) does not have a previous spec"))
        try await fixture.update("web") { $0.taskTemplate.container?.image = "two" }
        #expect(try await control.service("web").updateStatus == nil)
        try await fixture.update("web", isRollback: true)
        var shown = try await control.service("web")
        #expect(shown.spec.taskTemplate.container?.image == "one")
        #expect(shown.previousSpec?.taskTemplate.container?.image == "two")
        #expect(shown.updateStatus?.state == "rollback_started")
        #expect(shown.updateStatus?.message == "manually requested rollback")
        #expect(shown.updateStatus?.startedAt == ControlFixture.time)
        // A second rollback gets a new version, as tasks of both specs may still exist.
        try await fixture.update("web", isRollback: true)
        shown = try await control.service("web")
        #expect(shown.spec.taskTemplate.container?.image == "two")
        #expect(try await fixture.objects.service(id)?.value.specVersion == 4)
    }

    @Test func `registry credentials follow the spec and stay hidden`() async throws {
        let id = try await control.createService(ControlFixture.spec("web"), registryAuth: "first").id ?? ""
        func stored() async throws -> [String?] {
            let service = try #require(try await fixture.objects.service(id)).value
            return [service.registryAuth, service.previousRegistryAuth]
        }
        func update(_ auth: String, from source: ServiceUpdate.RegistryAuthSource = .spec, back: Bool = false) async throws {
            let present = try await control.service("web")
            try await control.updateService(
                "web",
                ServiceUpdate(
                    version: present.version.index, spec: present.spec, registryAuth: auth, registryAuthFrom: source,
                    isRollback: back))
        }
        #expect(
            await refusal { try await update("", from: .previousSpec) }
                == APIError(500, "service does not have a previous spec"))
        try await update("second")
        #expect(try await stored() == ["second", "first"])
        try await update("", from: .previousSpec)
        #expect(try await stored() == ["first", "second"])
        try await update("")
        #expect(try await stored() == ["first", "first"])
        try await update("third")
        try await update("", back: true)
        #expect(try await stored() == ["first", "third"])
        let shown = String(decoding: try JSONEncoder().encode(try await control.service("web")), as: UTF8.self)
        #expect(!shown.contains("first") && !shown.contains("third"))
    }

    @Test func `a job runs again after each update`() async throws {
        let id = try await fixture.create("job") { $0.mode = ServiceMode(replicatedJob: .init(maxConcurrent: 3)) }
        #expect(try await control.service("job").jobStatus?.iteration.index == 0)
        #expect(try await control.service("job").spec.mode?.replicatedJob?.totalCompletions == 3)
        try await fixture.update("job") { $0.taskTemplate.forceUpdate = 1 }
        #expect(try await control.service("job").jobStatus?.iteration.index == 1)
        try await fixture.update("job")
        #expect(try await fixture.objects.service(id)?.value.jobIteration == 2)
    }

    @Test func `an equivalent spec does not replace tasks`() async throws {
        let id = try await fixture.create("web") { spec in
            spec.taskTemplate.container?.environment = ["A=b"]
            spec.taskTemplate.container?.mounts = [
                Mount(kind: "volume", source: "v", target: "/v"), Mount(kind: "tmpfs", target: "/t"),
            ]
            spec.taskTemplate.resources = ResourceRequirements()
            spec.endpoint = EndpointSpec(mode: "vip", ports: [ControlFixture.port(80, transport: "tcp")])
        }
        let before = try #require(try await fixture.objects.service(id)).value
        // The same spec in other words: empty fields are omitted or filled in.
        try await fixture.update("web") { spec in
            spec.labels = nil
            spec.taskTemplate.container?.labels = [:]
            spec.taskTemplate.container?.command = []
            spec.taskTemplate.container?.isolation = "default"
            spec.taskTemplate.container?.mounts?[0].readOnly = false
            spec.taskTemplate.container?.tty = false
            spec.taskTemplate.forceUpdate = 0
            spec.endpoint?.ports?[0].publishMode = "ingress"
        }
        let after = try #require(try await fixture.objects.service(id)).value
        var task = TaskRecord(id: "t", now: ControlFixture.time, service: before, slot: 1, desiredState: .running)
        #expect(after.specVersion == 2 && task.isCurrent(of: after, on: nil))
        task.spec.container?.dns = ContainerSpec.DNSConfig(nameservers: ["10.0.0.1"])
        #expect(!task.isCurrent(of: after, on: nil))
    }

    @Test func `empty modes of a container get their defaults`() async throws {
        var container = ContainerSpec(image: "busybox")
        container.privileges = .init(seccomp: .init(), appArmor: .init(mode: ""))
        container.mounts = [Mount(kind: "bind", source: "/a", target: "/a", bind: .init(nonRecursive: true))]
        let spec = ServiceSpec(name: "web", taskTemplate: TaskSpec(container: container))
        let id = try #require(try await control.createService(spec).id)
        let service = try #require(try await fixture.objects.service(id)).value
        let stored = try #require(service.spec.taskTemplate.container)
        #expect(stored.privileges == .init(seccomp: .init(mode: "default"), appArmor: .init(mode: "default")))
        #expect(stored.mounts?.first?.bind?.propagation == "rprivate")
    }

    /// The spec of `docker service create busybox`, as recorded from Swarm mode's answer.
    @Test func `a spec is returned as it was sent`() async throws {
        let text = #"""
            {"EndpointSpec":{"Mode":"vip"},"Labels":{},"Mode":{"Replicated":{"Replicas":1}},"Name":"web","TaskTemplate":{
            "ContainerSpec":{"DNSConfig":{},"Healthcheck":{},"Image":"busybox","Init":false,"Isolation":"default","Mounts":[
            {"Source":"b","Target":"/b","Type":"volume"},{"Source":"a","Target":"/a","Type":"volume"}],"Privileges":{}},
            "ForceUpdate":0,"LogDriver":{},"Placement":{},"Resources":{"Limits":{},"Reservations":{}},
            "RestartPolicy":{"Condition":"any","Delay":5,"MaxAttempts":0,"Window":0},"Runtime":"container"}}
            """#.replacing("\n", with: "")
        let spec = try JSONDecoder().decode(ServiceSpec.self, from: Data(text.utf8))
        let id = try #require(try await control.createService(spec).id)
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        func json(_ value: some Encodable) throws -> String { String(decoding: try encoder.encode(value), as: UTF8.self) }
        #expect(try json(await control.service("web").spec) == text)
        let service = try #require(try await fixture.objects.service(id)).value
        let task = TaskRecord(id: "t", now: ControlFixture.time, service: service, slot: 1, desiredState: .running)
        #expect(try text.contains(json(task.apiObject(version: 1).spec).dropLast()))
    }

    /// The leader adds its own data to services.
    @Test func `services must leave room in the store`() async throws {
        let refused = await refusal {
            try await fixture.create("big") { $0.labels = ["data": String(repeating: "x", count: 1_600_000)] }
        }
        #expect(refused?.status == 400)
        try await fixture.create("web") { $0.labels = ["data": String(repeating: "x", count: 1_000_000)] }
    }

    @Test func `defaults are included on request`() async throws {
        try await fixture.create("web")
        let plain = try await control.service("web").spec
        #expect(plain.updateConfig == nil && plain.taskTemplate.restartPolicy == nil)
        let spec = try await control.service("web", defaults: true).spec
        #expect(spec.updateConfig?.parallelism == 1 && spec.updateConfig?.monitor == 5_000_000_000)
        #expect(spec.rollbackConfig?.failureAction == "pause")
        #expect(spec.taskTemplate.restartPolicy?.delay == 5_000_000_000)
        #expect(spec.taskTemplate.container?.stopGracePeriod == 10_000_000_000)
    }
}
