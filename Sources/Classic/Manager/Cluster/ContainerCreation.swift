import ClassicScheduling
import DockerAPI
import DockerAPIClient
import DockerAPIServer
import NIOCore

/// Creates a container on the engine that the scheduler chooses.
struct ContainerCreation: Sendable {
    let cluster: Cluster
    let draft: ContainerDraft
    /// Empty if the engine chooses one.
    let name: String
    /// Such as `linux/amd64`; empty for the engine's own.
    var platform = ""
    /// Credentials for pulling the image, as the client sent them.
    var registryAuthentication: String?

    /// - Returns: the engine and the container's ID.
    func run() async throws -> (engine: Engine, id: String) {
        var attempt = 0
        while true {
            do {
                return try await create(needsImage: false)
            } catch let failure as PullFailure {
                // An image that no registry has may exist on another engine.
                guard !draft.isPinned, await cluster.snapshot.engine(withImage: draft.image) != nil else { throw failure.error }
                do { return try await create(needsImage: true) } catch is PullFailure { throw failure.error }
            } catch let error where (error as? APIError)?.status != 409 && attempt < cluster.settings.createRetries {
                cluster.logger.warning("Failed to create container: \(error), retrying")
                attempt += 1
            }
        }
    }

    private func create(needsImage: Bool) async throws -> (engine: Engine, id: String) {
        let (engine, draft) = try await cluster.reserve(draft, name: name, needsImage: needsImage)
        do {
            let id = try await create(draft, on: engine)
            await cluster.release(draft.swarmID)
            return (engine, id)
        } catch {
            await cluster.release(draft.swarmID)
            throw error
        }
    }

    private func create(_ draft: ContainerDraft, on engine: Engine) async throws -> String {
        struct Created: Decodable { var Id: String }
        let connection = cluster.connection(to: engine.address)
        let query = [("name", name), ("platform", platform)].filter { !$0.1.isEmpty }.map { (name: $0.0, value: $0.1) }
        let body = draft.engineBody(cpus: engine.cpus)
        func post() async throws -> EngineClient.Response {
            try await connection.send(.POST, "/containers/create", query: query, body: body, timeout: .minutes(2))
        }
        var response = try await post()
        if response.status == 404, response.error.message.contains("No such image") {
            try await pull(draft.image, connection)
            response = try await post()
        }
        guard response.status < 400 else { throw response.error }
        let id = try response.decode(Created.self).Id
        try await connection.refresh(container: id)
        return id
    }

    /// The engine does not have the image and cannot get it.
    private struct PullFailure: Error { var error: APIError }

    private func pull(_ image: String, _ connection: EngineConnection) async throws {
        let response = try await connection.send(
            .POST, "/images/create", query: ImageReference(image).pullQuery,
            headers: registryAuthentication.map { [(name: "X-Registry-Auth", value: $0)] } ?? [], timeout: .minutes(30))
        guard response.status < 400 else { throw PullFailure(error: response.error) }
        // The status is 200 even if the download fails later.
        for line in response.body.readableBytesView.split(separator: UInt8(ascii: "\n")) {
            if let error = try? JSONParser.parse(line)["error"]?.string {
                throw PullFailure(error: APIError(500, error))
            }
        }
        try await connection.refreshImages()
    }
}
