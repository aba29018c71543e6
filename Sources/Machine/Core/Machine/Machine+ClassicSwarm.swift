import DockerAPI
import DockerAPIClient
import Foundation
import MachineModel

extension Machine {
    /// Returns the URL of the classic Swarm that this machine manages, after a request to it.
    ///
    /// - Throws: `MachineError.hostNotRunning`, or `.failed` if the manager does not answer.
    public func checkedSwarmURL() async throws -> String {
        var endpoint = try await endpoint()
        endpoint.port = configuration.options.swarm.port
        do { _ = try await EngineClient(endpoint).version(timeout: .seconds(20)) } catch {
            throw MachineError.failed(
                "Connection to Swarm cannot be checked but the certs are valid. Maybe swarm is not started (\(error))")
        }
        return "tcp://\(endpoint.host):\(endpoint.port)"
    }

    /// Starts the containers that make this machine part of a classic Swarm, and replaces earlier ones.
    func startClassicSwarm(log: Log) async throws {
        let options = configuration.options.swarm
        guard options.isSwarm else { return }
        log("Configuring swarm...")
        let client = try EngineClient(try await endpoint())
        let containers = ClassicSwarmContainer.all(
            for: options, address: configuration.driver.ipAddress, enginePort: enginePort)
        do {
            try await pull(options.image, client)
            for container in containers { try await start(container, client) }
        } catch {
            throw MachineError.failed("Error configuring swarm: \(error)")
        }
    }

    private func pull(_ image: String, _ client: EngineClient) async throws {
        let response = try await client.send(.POST, "/images/create", query: [("fromImage", image)], timeout: .minutes(10))
        let text = String(buffer: response.body)
        // The status is 200 even if the download fails later.
        if let line = text.split(separator: "\n").first(where: { $0.contains("\"errorDetail\"") }) {
            throw MachineError.failed("cannot pull the image \(image): \(line)")
        }
    }

    private func start(_ container: ClassicSwarmContainer, _ client: EngineClient) async throws {
        struct Binding: Encodable { var HostPort: String }
        struct HostConfig: Encodable {
            var Binds: [String]
            var PortBindings: [String: [Binding]]
            var RestartPolicy = ["Name": "always"]
        }
        struct Body: Encodable {
            var Image: String
            var Cmd: [String]
            var Env: [String]
            var ExposedPorts: [String: [String: String]]
            var HostConfig: HostConfig
        }
        let port = container.port.map { "\($0)/tcp" }
        let folder = ClassicSwarmContainer.certificates
        let body = Body(
            Image: configuration.options.swarm.image, Cmd: container.command, Env: configuration.options.engine.environment,
            ExposedPorts: port.map { [$0: [:]] } ?? [:],
            HostConfig: HostConfig(
                Binds: port == nil ? [] : ["\(folder):\(folder):ro"],
                PortBindings: port.map { [$0: [Binding(HostPort: "\(container.port ?? 0)")]] } ?? [:]))

        do {
            try await client.send(.DELETE, "/containers/\(container.name)", query: [("force", "1")])
        } catch let error as APIError where error.status == 404 {
            // There is no earlier one.
        }
        try await client.send(.POST, "/containers/create", query: [("name", container.name)], body: body)
        try await client.send(.POST, "/containers/\(container.name)/start")
    }
}
