import DockerAPI
import DockerAPIClient
import DockerAPIServer
import FoundationEssentials
import HTTPFraming
import NIOCore

/// A container that lends its place in a swarm network to the steps of `docker build --network`.
///
/// The classic builder creates its containers inside the engine, where swarmd cannot give them an address or a DNS server. But they can
/// share the network namespace of another container. This one has no image, and runs the node's `cat` on a connection of swarmd. So the
/// engine removes it when that connection closes, even if swarmd is killed.
struct BuildSandbox {
    /// The build's request, which now names this container in place of the network.
    let target: RequestTarget
    private let input: HTTPConnection

    private static let networkParameter = "networkmode"
    /// The folders with `cat` and its libraries.
    private static let folders = ["/bin", "/lib", "/lib64", "/usr"].filter { FileManager.default.fileExists(atPath: $0) }

    /// Returns true if a build may need a sandbox. BuildKit, which is version 2, refuses networks itself.
    static func mayServe(_ build: RequestTarget) -> Bool {
        build.value("version") != "2" && ContainerDraft.mayBelongToSwarm(build.value(networkParameter))
    }

    /// Starts the container. Returns nil if the build's network belongs to the engine.
    ///
    /// - Throws: The errors of `docker run` in that network.
    init?(for build: RequestTarget, backend: any SwarmBackend, engine: Engine, lookup: NetworkLookup) async throws {
        let name = "swarmd-build-\(String(UInt64.random(in: 0..<1 << 48), radix: 16))"
        var creation = build
        (creation.version, creation.path, creation.query) = (nil, ["containers", "create"], ["name": [name]])
        let networks = ContainerNetworks(backend: backend, engine: engine, lookup: lookup, target: creation)
        let body = ByteBuffer(string: Self.container(for: build).text)
        guard let created = try await networks.create(body, head: Self.head(creation.text)) else { return nil }
        try Self.check(created.status, created.body)
        do {
            input = try await Self.start(name, engine)
        } catch {
            _ = try? await engine.delete("/containers/\(name)?force=1")
            throw error
        }
        if let container = try? await backend.checkStart(of: name, restarts: false) { await backend.started(container) }
        var target = build
        target.query[Self.networkParameter] = ["container:\(name)"]
        self.target = target
    }

    func close() { input.close() }

    private static func container(for build: RequestTarget) -> JSONValue {
        func list(_ texts: [String]) -> JSONValue { .array(texts.map(JSONValue.string)) }
        let host = JSONValue.object([
            ("NetworkMode", .string(build.value(networkParameter))),
            // The steps share its /etc/hosts, too.
            ("ExtraHosts", list(build.query["extrahosts"] ?? [])),
            ("Binds", list(folders.map { "\($0):\($0):ro" })),
            ("CapDrop", list(["ALL"])),
            ("LogConfig", .object([("Type", .string("none"))])),
            ("AutoRemove", .bool(true)),
        ])
        return .object([
            ("Cmd", list(["/bin/cat"])), ("OpenStdin", .bool(true)), ("StdinOnce", .bool(true)), ("HostConfig", host),
        ])
    }

    /// Returns the connection to the container's standard input.
    private static func start(_ name: String, _ engine: Engine) async throws -> HTTPConnection {
        let input = try await engine.connect()
        let timer = input.setTimeout(.minutes(5), Engine.unreachable)
        defer { timer.cancel() }
        do {
            try await input.write(head("/containers/\(name)/attach?stream=1&stdin=1"))
            guard let attached = try await input.readHead() else { throw Engine.unreachable }
            try check(ResponseHead(attached.readableBytesView, answering: "POST").status, ByteBuffer(string: "it has no input"))
            let started = try await engine.forward(head("/containers/\(name)/start"), body: nil)
            try check(started.status, started.body)
            return input
        } catch {
            input.close()
            throw error
        }
    }

    private static func head(_ target: String) -> ByteBuffer {
        ByteBuffer(string: "POST \(target) HTTP/1.1\r\nHost: docker\r\n\r\n")
    }

    private static func check(_ status: Int, _ body: ByteBuffer) throws(APIError) {
        guard status >= 400 else { return }
        throw APIError(status, "cannot start a container in the build's network: \(EngineClient.Response.message(in: body))")
    }
}
