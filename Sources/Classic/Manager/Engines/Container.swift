import ClassicScheduling
import DockerAPIServer
import NIOCore

/// A container, as of the last refresh.
struct Container: Sendable {
    /// The container's entry in `GET /containers/json`.
    var summary: JSONValue
    var inspection: ContainerInspection
    /// The complete response to `GET /containers/ID/json`, from which the container can be created again.
    var details: ByteBuffer
    var identity: ContainerIdentity
    /// Number of reserved CPU cores. The engine knows only their share of all its cores.
    var cpus: Int64

    var id: String { identity.id }

    init(summary: JSONValue, details: ByteBuffer, inspection: ContainerInspection, engine: Engine) {
        self.summary = summary
        self.details = details
        self.inspection = inspection
        identity = ContainerIdentity(
            id: inspection.Id, swarmID: inspection.labels[SwarmLabel.id] ?? "",
            names: summary["Names"]?.elements.compactMap(\.string) ?? [inspection.Name], engineID: engine.id,
            engineName: engine.name)
        cpus = (inspection.HostConfig.CpuShares ?? 0).multipliedReportingOverflow(by: engine.cpus).partialValue / 1024
    }

    /// Memory reservation in bytes.
    var memory: Int64 { inspection.HostConfig.Memory ?? 0 }

    /// The container as the scheduler sees it.
    var placed: PlacedContainer {
        var placed = PlacedContainer(identity: identity)
        placed.labels = inspection.labels
        // Stopped containers keep the ports that they have requested; the engine chooses others at each start.
        placed.ports = [inspection.HostConfig.PortBindings, inspection.NetworkSettings.Ports].compactMap(\.self)
            .flatMap(\.values).compactMap(\.self).joined()
            .map { PortBinding(address: $0.HostIp ?? "", port: $0.HostPort ?? "") }
        if inspection.HostConfig.NetworkMode == "host" {
            placed.hostPorts = (inspection.Config.ExposedPorts ?? [:]).keys.sorted()
        }
        return placed
    }
}
