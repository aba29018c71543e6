import DockerAPI
import DockerAPIServer
import NIOCore
import SwarmModel

/// The engine's built-in networks in service specs. Their ID is their name there, because each engine has a different ID for them.
enum PredefinedNetwork {
    /// Returns a service spec with names in place of this engine's IDs of built-in networks, which clients get from `GET /networks`.
    static func namingNetworks(in body: ByteBuffer, _ lookup: NetworkLookup) async -> ByteBuffer {
        guard var spec = try? JSONParser.parse(body.readableBytesView) else { return body }
        var template = spec.object(field: "TaskTemplate")
        let (older, newer) = (await named(spec[field: "Networks"], lookup), await named(template[field: "Networks"], lookup))
        if let older { spec[field: "Networks"] = older }
        if let newer {
            template[field: "Networks"] = newer
            spec[field: "TaskTemplate"] = template
        }
        return older == nil && newer == nil ? body : ByteBuffer(string: spec.text)
    }

    /// Returns nil if no attachment changes.
    private static func named(_ attachments: JSONValue?, _ lookup: NetworkLookup) async -> JSONValue? {
        var (all, isChanged) = (attachments?.elements ?? [], false)
        for index in all.indices {
            guard let target = all[index][field: "Target"]?.string, target.allSatisfy(\.isHexDigit),
                let local = try? await lookup.local(target), TaskSpec.predefinedNetworks.contains(local.name),
                (try? await lookup.find(target)) == nil
            else { continue }
            all[index][field: "Target"] = .string(local.name)
            isChanged = true
        }
        return isChanged ? .array(all) : nil
    }

    /// Answers `GET /networks/host?scope=swarm`, with which the `docker` command looks for the ID.
    static func inspect(_ name: String, _ target: RequestTarget, _ engine: Engine) async throws -> Response {
        let response = try await engine.get((target.version.map { "/v\($0)" } ?? "") + "/networks/" + name)
        guard response.status == 200 else { return .json(response.body, status: response.status) }
        var network = try JSONParser.parse(response.body.readableBytesView)
        network["Id"] = .string(name)
        network["Scope"] = .string("swarm")
        return .json(network, insteadOf: response.body)
    }
}
