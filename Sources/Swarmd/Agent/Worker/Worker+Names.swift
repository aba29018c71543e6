import DockerAPI
import IPAddresses
import SwarmModel

/// Leads the DNS queries of containers to swarmd when they join an overlay network after their creation.
extension Worker {
    /// Lets a container's programs continue, and holds those of its next start if it needs a redirection. See `ResolverGate`.
    func updateGate(for found: ContainerInspection) async {
        do {
            if engineFolder == nil, needsRedirection(found) { engineFolder = try await engine.dataFolder() }
            guard let engineFolder, needsRedirection(found) else { return resolverGate.forget(found.id) }
            try resolverGate.watch(
                found.id, file: "\(engineFolder)/containers/\(found.id)/resolv.conf", process: found.state.pid)
        } catch {
            resolverGate.forget(found.id)
            logger.warning(
                "a container's first queries may find no services", metadata: ["container": "\(found.id)", "error": "\(error)"])
        }
    }

    /// Returns true if a container is in overlay networks, but was not created with the DNS server of one of them.
    private func needsRedirection(_ found: ContainerInspection) -> Bool {
        let overlays = attachments(of: found.id).filter { $0.address != nil }
        let configured = found.host?.nameservers ?? []
        return !overlays.isEmpty
            && overlays.allSatisfy { attachment in
                let server = attachment.networkID.flatMap { nodeNetworks.networks[$0] }?.address.withoutPrefixLength
                return server.map { !configured.contains($0) } ?? configured.isEmpty
            }
    }

    /// Stops holding the starts of a container without reservations, which nothing would let continue.
    func openGate(after attachment: Attachment) {
        if let container = attachment.containerID, attachments(of: container).isEmpty { resolverGate.forget(container) }
    }

    func hasNames(_ place: TaskRecord.Attachment) -> Bool {
        place.localSpec == nil && nodeNetworks.networks[place.networkID]?.isIngress != true
    }

    /// Lets a container find services in networks that it has joined after its creation. See `NameRedirection`.
    func redirectNames(of found: ContainerInspection, joined: IPv4Block?, left: IPv4Block?, engine: EngineResolver?) async {
        guard let namespace = found.networkSettings?.namespace.nonEmpty else { return }
        do {
            var endpoints: [ContainerEndpoint] = []
            for attachment in attachments(of: found.id) { endpoints += try await networks.endpoints(of: attachment.task) ?? [] }
            let configured = (found.host?.nameservers ?? []).compactMap { IPv4Address($0) }
            let former = configured.first.flatMap { formerAttachments[found.id]?["\($0)"] }
            let chosen = (former?.nameservers).nonEmpty ?? EngineOptions.ofThisHost().nameservers
            let upstreams = chosen.compactMap { IPv4Address($0) }.nonEmpty ?? ResolverFile.remoteServers()
            let redirection = NameRedirection(
                namespace: namespace, configured: configured, endpoints: endpoints, left: former?.subnet ?? left,
                upstreams: upstreams, engine: engine)
            // A container that returns to its server's network still has the rules from when it left.
            let hasReturned = configured.contains { joined?.contains($0) == true }
            guard left != nil || hasReturned || !redirection.table.isEmpty else { return }
            try await networks.redirectNames(redirection.table.isEmpty ? redirection.ended : redirection)
        } catch {
            logger.warning("a container may find no services", metadata: ["container": "\(found.id)", "error": "\(error)"])
        }
    }
}
