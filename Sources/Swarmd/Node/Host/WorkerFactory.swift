import DockerAPI
import FoundationEssentials
import SwarmAgent
import SwarmModel
import SwarmRPC
import SwarmSecurity

/// Makes the workers that run the swarm's containers and networks on this host, or clean up after them.
struct WorkerFactory: Sendable {
    let engineSocket: String
    let hasOverlayNetworks: Bool
    let engine: EngineMonitor
    let environment: NodeEnvironment

    private var files: NodeFiles { environment.files }

    /// - Parameter nodeID: empty if the certificate is sealed or lost. Such a worker can still remove the swarm's containers.
    func makeWorker(nodeID: String, tunnelKey: TunnelKey?) -> Worker {
        let configuration = Worker.Configuration(
            nodeID: nodeID, engineSocket: engineSocket, stateDirectory: files.tasks, runDirectory: files.taskFiles)
        let networks = makeDataPlane(nodeID: nodeID, tunnelKey: tunnelKey)
        return Worker(
            configuration, networks: networks, group: environment.group, logger: environment.logger, now: environment.now
        ) {
            await engine.lastDescription()
        }
    }

    private func makeDataPlane(nodeID: String, tunnelKey: TunnelKey?) -> any DataPlane {
        guard hasOverlayNetworks else { return NoDataPlane() }
        do {
            return try Overlay.ofThisHost(
                nodeID: nodeID, engineSocket: engineSocket, file: files.networks, routerNamespace: files.routerNamespace,
                tunnelKey: tunnelKey, hostAddresses: HostNetworks.singleAddresses, group: environment.group,
                logger: environment.logger)
        } catch {
            environment.logger.error("overlay networks are unavailable on this node", metadata: ["error": "\(error)"])
            return NoDataPlane()
        }
    }

    /// Returns the node's key for encrypted networks, made if necessary; nil if that fails.
    func loadTunnelKey() -> TunnelKey? {
        do {
            try files.makeDirectory(files.runDirectory)
            return try TunnelKey.loadOrCreate(at: files.tunnelKey)
        } catch {
            environment.logger.error("encrypted networks are unavailable on this node", metadata: ["error": "\(error)"])
            return nil
        }
    }

    /// Removes the containers and networks of a membership whose files are gone.
    func removeLeftovers() async {
        guard hasOverlayNetworks, await Worker.hasLeftovers(engineSocket: engineSocket, group: environment.group) else { return }
        await makeWorker(nodeID: "", tunnelKey: nil).removeAll()
    }

    /// Stops the containers in swarm networks that the engine has started for their restart policy. Docker does not start them on a
    /// locked manager. Those that are left from before a restart of swarmd alone go on.
    func stopContainersOfLockedNode() async {
        let unlocked = try? FileManager.default.attributesOfItem(atPath: files.storeSocket)[.modificationDate] as? Date
        guard let start = EngineOptions.start, start > unlocked ?? .distantPast else { return }
        await makeWorker(nodeID: "", tunnelKey: nil).stopAttachedContainers()
    }
}
