import DockerAPI
import DockerAPIServer
import HTTPFraming
import NIOCore
import SwarmModel

/// Answers requests for services, tasks, secrets and configs, except for log streams.
struct ObjectAPI {
    let backend: any SwarmBackend
    let taskCache: TaskJSONCache
    let adapter: APIVersionAdapter
    let target: RequestTarget
    let fields: HeaderFields
    let body: ByteBuffer

    func respond(to call: Route.SwarmCall) async throws -> Response {
        switch call {
        case .list(let collection):
            let filters = try Filters(target.value("filters"))
            return try await list(collection, filters, try await backend.control())
        case .get(let collection, let name):
            if let kind = collection.kind { return try .json(try await backend.control().data(kind, name)) }
            if collection == .tasks { return try .json(try await backend.control().task(name)) }
            let defaults = try SwarmAPI.boolean("insertDefaults", target)
            let service = try await backend.control().service(name, defaults: defaults)
            return try .json(adapter.forClient(service))
        case .create(let collection): return try await create(collection)
        case .change(let collection, let name): return try await change(collection, name)
        case .remove(let collection, let name):
            if let kind = collection.kind {
                try await backend.control().removeData(kind, name)
                return .empty(204)
            }
            try await backend.control().removeService(name)
            return .empty()
        default: throw APIError(404, "page not found")
        }
    }

    private func list(_ collection: SwarmCollection, _ filters: Filters, _ control: any SwarmControl) async throws -> Response {
        if let kind = collection.kind {
            let filter = try DataFilter(filters, kind)
            return try .json(try await control.data(kind).filter(filter.includes))
        }
        if collection == .tasks { return .json(try taskCache.body(of: try await control.tasks(filters))) }
        let filter = try ServiceFilter(filters)
        let counting = try adapter.knowsCounts && SwarmAPI.boolean("status", target)
        return try .json(try await control.services(counting: counting).filter(filter.includes).map(adapter.forClient))
    }

    private func create(_ collection: SwarmCollection) async throws -> Response {
        if let kind = collection.kind {
            let spec = try decoded(SwarmDataSpec.self) ?? SwarmDataSpec()
            try adapter.check(spec, kind)
            return try .json(["ID": try await backend.control().createData(kind, spec)], status: 201)
        }
        let spec = adapter.fromClient(try decoded(ServiceSpec.self) ?? ServiceSpec())
        let response = try await backend.control().createService(spec, registryAuth: fields["x-registry-auth"] ?? "")
        return try .json(response, status: 201)
    }

    private func change(_ collection: SwarmCollection, _ name: String) async throws -> Response {
        if let kind = collection.kind {
            let spec = try decoded(SwarmDataSpec.self) ?? SwarmDataSpec()
            guard let version = try? SwarmAPI.version(of: kind.noun, target) else {
                throw APIError(400, "invalid \(kind.noun) version")
            }
            try await backend.control().updateData(kind, name, version: version, spec: spec)
            return .empty()
        }
        let spec = adapter.fromClient(try decoded(ServiceSpec.self) ?? ServiceSpec())
        let version = try SwarmAPI.version(of: "service", target)
        let source = target.value("registryAuthFrom")
        guard let from = ServiceUpdate.RegistryAuthSource(rawValue: source.isEmpty ? "spec" : source) else {
            throw APIError(400, "invalid registryAuthFrom '\(source)'")
        }
        let rollback = target.value("rollback")
        guard ["", "none", "previous"].contains(rollback) else {
            throw APIError(500, "unrecognized rollback option \(rollback)")
        }
        let update = ServiceUpdate(
            version: version, spec: spec, registryAuth: fields["x-registry-auth"] ?? "", registryAuthFrom: from,
            isRollback: rollback == "previous")
        try await backend.control().updateService(name, update)
        return try .json(ServiceResponse())
    }

    private func decoded<Value: Decodable>(_ type: Value.Type) throws(APIError) -> Value? {
        try JSONBody.decode(type, from: body, contentType: fields["content-type"])
    }
}

extension SwarmCollection {
    /// Nil for services and tasks.
    var kind: TaskData.Kind? {
        switch self {
        case .services, .tasks: nil
        case .secrets: .secret
        case .configs: .config
        }
    }
}
