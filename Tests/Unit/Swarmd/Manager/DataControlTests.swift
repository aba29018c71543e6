import FoundationEssentials
import SwarmModel
import SwarmStore
import Testing

@testable import DockerAPI
@testable import SwarmManager

/// Secrets and configs through the control API.
@Suite struct DataControlTests {
    @Test func `a full store takes no new objects but removes them`() async throws {
        let fixture = ControlFixture()
        try await fixture.createData(.config, "old")
        let control = Control(
            fixture.objects, members: ControlFixture.NoMembers(isFull: true),
            view: ControlFixture.view(of: fixture.objects.store),
            now: { ControlFixture.time })
        let spec = SwarmDataSpec(name: "new", data: "aGlkZGVu")
        #expect(await refusal { _ = try await control.createData(.config, spec) } == APIError(StoreError.noSpace))
        #expect(await refusal { _ = try await control.createService(ControlFixture.spec("new")) } == APIError(StoreError.noSpace))
        try await control.removeData(.config, "old")
        #expect(try await control.data(.config).isEmpty)
    }

    private let fixture = ControlFixture()
    private var control: Control { fixture.control }

    private func invalid(_ text: String) -> APIError { APIError(400, "rpc error: code = InvalidArgument desc = " + text) }

    @Test func `the data of a secret is never shown`() async throws {
        try await fixture.createData(.secret, "s", "hidden")
        try await fixture.createData(.config, "c", "open")
        #expect(try await control.data(.secret, "s").spec.data == nil)
        #expect(try await control.data(.secret).map(\.spec.data) == [nil])
        let shown = try #require(try await control.data(.config, "c").spec.data)
        #expect(Data(base64Encoded: shown) == Data("open".utf8))
        #expect(try await control.data(.config, "c").spec.labels == [:])
    }

    @Test(arguments: TaskData.Kind.allCases) func `names match in any case`(kind: TaskData.Kind) async throws {
        let id = try await fixture.createData(kind, "Key")
        #expect(try await control.data(kind, "kEY").id == id)
    }

    @Test(arguments: TaskData.Kind.allCases) func `names are unique for each kind`(kind: TaskData.Kind) async throws {
        let id = try await fixture.createData(kind, "x")
        #expect(
            await refusal { try await fixture.createData(kind, "x") }
                == APIError(409, "rpc error: code = AlreadyExists desc = \(kind.noun) x already exists"))
        try await control.removeData(kind, String(id.prefix(10)))
        #expect(await refusal { _ = try await control.data(kind, "x") } == APIError(404, "\(kind.noun) x not found"))
        try await fixture.createData(kind, "x")
        // Secrets and configs have separate names.
        try await fixture.createData(kind == .secret ? .config : .secret, "x")
    }

    @Test(arguments: TaskData.Kind.allCases) func `names and sizes have limits`(kind: TaskData.Kind) async throws {
        let limit = kind == .secret ? 512_000 : 1_024_000
        let size = invalid("\(kind.noun) data must be larger than 0 and less than \(limit) bytes")
        #expect(await refusal { try await fixture.createData(kind, "x", "") } == size)
        #expect(await refusal { try await fixture.createData(kind, "x", String(repeating: "x", count: limit)) } == size)
        try await fixture.createData(kind, "x", String(repeating: "x", count: limit - 1))
        #expect(await refusal { try await fixture.createData(kind, "") } == invalid("name must be provided"))
        let name = invalid(
            "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start and end character must be [a-zA-Z0-9]")
        for text in ["-a", "a-", "a b", "ä", ".", String(repeating: "a", count: 65)] {
            #expect(await refusal { try await fixture.createData(kind, text) } == name)
        }
        for text in ["a", "a.b-c_d", String(repeating: "a", count: 64)] { try await fixture.createData(kind, text) }
        #expect(
            await refusal { _ = try await control.createData(kind, SwarmDataSpec(name: "y", data: "?")) }?.status == 400)
    }

    @Test(arguments: TaskData.Kind.allCases) func `only labels can be updated`(kind: TaskData.Kind) async throws {
        try await fixture.createData(kind, "x", "same")
        let first = try await control.data(kind, "x")
        let only = invalid("only updates to Labels are allowed")
        func update(_ spec: SwarmDataSpec) async -> APIError? {
            await refusal { try await control.updateData(kind, "x", version: first.version.index, spec: spec) }
        }
        #expect(await update(SwarmDataSpec(name: "y")) == only)
        #expect(await update(SwarmDataSpec(name: "x", data: Data("other".utf8).base64EncodedString())) == only)
        let same = Data("same".utf8).base64EncodedString()
        #expect(await update(SwarmDataSpec(name: "x", labels: ["a": "b"], data: same)) == nil)
        #expect(try await control.data(kind, "x").spec.labels == ["a": "b"])
        #expect(await update(SwarmDataSpec(name: "x")) == .outOfSequence)
    }

    @Test func `secrets in use cannot be removed`() async throws {
        let id = try await fixture.createData(.secret, "s")
        for name in ["b", "a"] {
            try await fixture.create(name) { $0.taskTemplate.container?.secrets = [ControlFixture.secret(id, "s")] }
        }
        #expect(
            await refusal { try await control.removeData(.secret, "s") }
                == invalid("secret 's' is in use by the following services: a, b"))
        try await control.removeService("a")
        #expect(
            await refusal { try await control.removeData(.secret, "s") }
                == invalid("secret 's' is in use by the following service: b"))
        try await fixture.update("b") { $0.taskTemplate.container?.secrets = nil }
        try await control.removeData(.secret, "s")
        // A rollback needs a secret that was removed.
        #expect(await refusal { try await fixture.update("b", isRollback: true) } == invalid("secret not found: s"))
    }

    @Test func `services can only use existing secrets`() async throws {
        let id = try await fixture.createData(.secret, "s")
        func create(_ references: [SecretReference]) async -> APIError? {
            await refusal { try await fixture.create("x") { $0.taskTemplate.container?.secrets = references } }
        }
        #expect(await create([ControlFixture.secret("nope", "s")]) == invalid("secret not found: s"))
        // The ID and the name belong to different secrets.
        #expect(await create([ControlFixture.secret(id, "t")]) == invalid("secret not found: t"))
        #expect(
            await create([ControlFixture.secret("1", "a"), ControlFixture.secret("2", "b")]) == invalid("secrets not found: a, b")
        )
        #expect(
            await create([ControlFixture.secret(id, "s", at: "/x"), ControlFixture.secret(id, "s", at: "/x")])
                == invalid("secret references 's' and 's' have a conflicting target: '/x'"))
        #expect(await create([SecretReference(secretID: id)]) == invalid("malformed secret reference"))
        #expect(
            await create([SecretReference(secretID: id, secretName: "s")])
                == invalid("malformed secret reference, no target provided"))
        #expect(await create([ControlFixture.secret(id, "s", at: "one"), ControlFixture.secret(id, "s", at: "two")]) == nil)
    }

    @Test func `a secret cannot be removed while a service adopts it`() async throws {
        // The secret is removed while the service is created.
        let store = InterruptedStore({ _ in })
        let fixture = ControlFixture(store)
        var id = try await fixture.createData(.secret, "s")
        store.interrupt { base in try await ControlFixture(base).control.removeData(.secret, "s") }
        @Sendable func use(_ id: String) -> (inout ServiceSpec) -> Void {
            { $0.taskTemplate.container?.secrets = [ControlFixture.secret(id, "s")] }
        }
        #expect(await refusal { try await fixture.create("web", use(id)) } == invalid("secret not found: s"))
        // The service is created while the secret is removed: once as the first user of any secret, once as another.
        id = try await fixture.createData(.secret, "s")
        for name in ["one", "two"] {
            let used = id
            store.interrupt { base in try await ControlFixture(base).create(name, use(used)) }
            let refused = await refusal { try await fixture.control.removeData(.secret, "s") }
            #expect(refused == invalid("secret 's' is in use by the following service: \(name)"))
            try await fixture.control.removeService(name)
        }
        try await fixture.control.removeData(.secret, "s")
    }
}
