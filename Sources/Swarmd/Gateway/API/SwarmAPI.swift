import DockerAPI
import DockerAPIServer
import HTTPFraming
import NIOCore

/// Answers requests about the swarm and its objects.
struct SwarmAPI: Sendable {
    let backend: any SwarmBackend
    let taskCache: TaskJSONCache
    /// The engine's newest API version.
    let engineVersion: String

    func respond(to call: Route.SwarmCall, target: RequestTarget, fields: HeaderFields, body: ByteBuffer) async throws -> Response
    {
        switch call {
        case .initialize, .join, .leave, .unlock: try await perform(call, target: target, fields: fields, body: body)
        default: try await backend.serving { try await perform(call, target: target, fields: fields, body: body) }
        }
    }

    private func perform(_ call: Route.SwarmCall, target: RequestTarget, fields: HeaderFields, body: ByteBuffer) async throws
        -> Response
    {
        func decoded<Value: Decodable>(_ type: Value.Type) throws(APIError) -> Value? {
            try JSONBody.decode(type, from: body, contentType: fields["content-type"])
        }
        switch call {
        case .initialize:
            var request = try decoded(SwarmInitRequest.self) ?? SwarmInitRequest()
            // Older clients do not know these fields.
            if let version = target.version.map(APIVersion.init) {
                if version < APIVersion("1.39") { (request.defaultAddressPool, request.subnetSize) = (nil, nil) }
                if version < APIVersion("1.40") { request.dataPathPort = nil }
            }
            return try .json(try await backend.initialize(request))
        case .join: try await backend.join(try decoded(SwarmJoinRequest.self) ?? SwarmJoinRequest())
        case .leave: try await backend.leave(force: target.flag("force"))
        case .unlock: try await backend.unlock(try decoded(SwarmUnlockKey.self)?.unlockKey ?? "")
        case .inspect: return try .json(try await backend.control().swarm())
        case .update:
            let spec = try decoded(SwarmSpec.self) ?? SwarmSpec()
            let version = try Self.version(of: "swarm", target)
            let flags = SwarmUpdateFlags(
                rotateWorkerToken: try Self.boolean("rotateWorkerToken", target),
                rotateManagerToken: try Self.boolean("rotateManagerToken", target),
                rotateManagerUnlockKey: try Self.boolean("rotateManagerUnlockKey", target))
            try await backend.updateSwarm(version: version, spec: spec, flags: flags)
        case .unlockKey: return try .json(SwarmUnlockKey(unlockKey: try await backend.control().unlockKey()))
        case .listNodes:
            let filter = try NodeFilter(try Filters(target.value("filters")))
            return try .json(try await backend.control().nodes().filter(filter.includes))
        case .inspectNode(let name): return try .json(try await backend.control().node(name))
        case .updateNode(let name):
            let request = try decoded(NodeSpecRequest.self) ?? NodeSpecRequest()
            let version = try Self.version(of: "node", target)
            let spec = try request.checked()
            try await backend.control().updateNode(name, version: version, spec: spec)
        case .removeNode(let name): try await backend.control().removeNode(name, force: target.flag("force"))
        case .placements(let id): return try .json(try await backend.placements(ofService: id))
        case .list, .get, .create, .change, .remove, .logs:
            return try await ObjectAPI(
                backend: backend, taskCache: taskCache, adapter: APIVersionAdapter(target.version, engine: engineVersion),
                target: target, fields: fields, body: body
            )
            .respond(to: call)
        }
        return .empty()
    }

    /// Returns the object version that an update is based on.
    static func version(of object: String, _ target: RequestTarget) throws(APIError) -> UInt64 {
        let text = target.value("version")
        if let version = UInt64(text), text.first != "+" { return version }
        let isNumber = !text.isEmpty && text.utf8.allSatisfy { (0x30...0x39).contains($0) }
        let reason = isNumber ? "value out of range" : "invalid syntax"
        throw APIError(400, "invalid \(object) version '\(text)': strconv.ParseUint: parsing \(quoted(text)): \(reason)")
    }

    /// Decodes a boolean like Go's `strconv.ParseBool`.
    static func boolean(_ name: String, _ target: RequestTarget) throws(APIError) -> Bool {
        switch target.value(name) {
        case "1", "t", "T", "true", "TRUE", "True": true
        case "", "0", "f", "F", "false", "FALSE", "False": false
        case let text: throw APIError(400, "invalid value for \(name): \(text)")
        }
    }

    private static func quoted(_ text: String) -> String {
        "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
    }
}

/// The body of `POST /nodes/{id}/update`, before validation.
struct NodeSpecRequest: Decodable {
    var name: String?
    var labels: [String: String]?
    var role: String?
    var availability: String?

    init() {}

    enum CodingKeys: String, CodingKey {
        case name = "Name"
        case labels = "Labels"
        case role = "Role"
        case availability = "Availability"
    }

    /// - Throws: Status 400 for an unknown role or availability.
    func checked() throws(APIError) -> SwarmNode.Spec {
        let role = (role ?? "").lowercased()
        let availability = (availability ?? "").lowercased()
        guard ["worker", "manager"].contains(role) else { throw APIError(400, "invalid Role: \"\(self.role ?? "")\"") }
        guard ["active", "pause", "drain"].contains(availability) else {
            throw APIError(400, "invalid Availability: \"\(self.availability ?? "")\"")
        }
        return SwarmNode.Spec(name: name, labels: labels, role: role, availability: availability)
    }
}
