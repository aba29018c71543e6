import DockerAPI
import IPAddresses
import SwarmModel

/// Attaches standalone containers to overlay networks. The leader reserves an address for each; the worker records which
/// container uses it, and releases it when the container is gone.
extension Worker {
    // MARK: What the gateway says

    /// Adopts a reservation for a container that is about to be created, and waits until its network is ready.
    ///
    /// - Throws: status 500 if the network is not ready on this node in time.
    public func attach(_ task: TaskRecord) async throws -> AttachedEndpoint {
        save(task, isAssigned: attachments[task.id]?.isAssigned ?? false)
        do {
            let limit = ContinuousClock.now + configuration.attachTimeout
            let timer = Task {
                try await Task.sleep(until: limit)
                networkChanges.send(())
            }
            defer { timer.cancel() }
            while true {
                // Subscribe before checking, so that no change is missed.
                let changes = networkChanges.subscribe()
                // Until this endpoint has arrived from the managers, the known networks may be older than the reservation.
                if hasEndpoints(for: task), let overlays = try await networks.endpoints(of: task),
                    let endpoint = try await localNetworks.endpoints(of: task, besides: overlays).first,
                    let name = task.networks.first?.localSpec?.name ?? nodeNetworks.networks[endpoint.networkID]?.name
                {
                    return AttachedEndpoint(id: task.id, networkName: name, endpoint: endpoint)
                }
                try Task.checkCancellation()
                guard ContinuousClock.now < limit, !hasEnded else {
                    throw APIError(500, "the network was not ready on this node within \(configuration.attachTimeout)")
                }
                for await _ in changes { break }
            }
        } catch {
            release(task.id)
            throw error
        }
    }

    private func hasEndpoints(for task: TaskRecord) -> Bool {
        task.networks.allSatisfy { $0.localSpec != nil || nodeNetworks.endpoints[NodeNetworks.Key($0.networkID, task.id)] != nil }
    }

    /// Records the container that uses a reservation.
    public func attached(_ id: String, container: String) async {
        guard var attachment = attachments[id], !attachment.isReleased else { return }
        attachment.task.status = TaskRecord.Status(
            state: .running, timestamp: now(), message: "started", container: SwarmTask.ContainerStatus(id: container, pid: 0))
        save(attachment)
        await follow(container, joined: attachment.subnet)
    }

    /// Checks that no container on another node runs with an address of this one. The engine checks those on this node.
    ///
    /// - Parameters:
    ///   - name: the container's name or ID.
    ///   - restarts: true if the engine is about to stop the container first.
    /// - Returns: the container's ID; nil if it is in no swarm network.
    public func checkStart(of name: String, restarts: Bool = false) async throws -> String? {
        guard hasAttachments, let found = try? await engine.inspect(name), !attachments(of: found.id).isEmpty else { return nil }
        if found.state.pid == 0 || restarts { try checkAvailability() }
        try await checkAddresses(of: found)
        return found.id
    }

    private func checkAddresses(of found: ContainerInspection) async throws {
        // The other container may just have stopped.
        let limit = ContinuousClock.now + .seconds(2)
        while found.state.pid == 0, let (network, address) = attachments(of: found.id).lazy.compactMap(conflict).first {
            guard ContinuousClock.now < limit else {
                let reason = APIError.remote(.failedPrecondition, "Address already in use: \(address) in network \(network)")
                throw APIError(reason.status, "Could not attach to network \(network): \(reason.message)")
            }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    private func conflict(of attachment: Attachment) -> (network: String, address: String)? {
        guard let own = attachment.task.networks.first, let address = attachment.address,
            nodeNetworks.endpoints.values.contains(where: {
                $0.isReady && $0.nodeID != configuration.nodeID && $0.networkID == own.networkID && $0.addresses == own.addresses
            })
        else { return nil }
        return (nodeNetworks.networks[own.networkID]?.name ?? own.networkID, address)
    }

    func attachments(of container: String) -> [Attachment] {
        attachments.values.filter { $0.containerID == container && !$0.isReleased }.sorted { $0.task.id < $1.task.id }
    }

    /// Returns the IDs of the networks in which a container has a reservation.
    public func attachedNetworks(of container: String) -> Set<String> { Set(attachments(of: container).compactMap(\.networkID)) }

    /// Returns the DNS servers that a container was created with; nil unless `server` is or was this node's, in their place.
    public func nameservers(of container: String, behind server: String) -> [String]? {
        if let former = formerAttachments[container]?[server] { return former.nameservers ?? [] }
        guard nodeNetworks.networks.values.contains(where: { $0.address.hasPrefix(server + "/") }) else { return nil }
        return attachments(of: container).lazy.compactMap(\.nameservers).first ?? []
    }

    /// Reports a container's name and whether it runs, and completes the set-up of its networks if it does.
    ///
    /// - Parameter joined: the subnet of a network that it has just joined.
    public func follow(_ container: String, joined: IPv4Block? = nil) async {
        guard !attachments(of: container).isEmpty, let found = try? await engine.inspect(container) else { return }
        await follow(found, joined: joined)
    }

    /// Repairs the names of a container that has left a network. That network's DNS server may stay in its configuration.
    private func follow(_ container: String, left attachment: Attachment) async {
        if let network = attachment.networkID.flatMap({ nodeNetworks.networks[$0] }) {
            formerAttachments[container, default: [:]][network.address.withoutPrefixLength] = attachment
        }
        guard let found = try? await engine.inspect(container) else { return }
        await follow(found, left: attachment.subnet)
    }

    /// Adapts a container to a local network that it has joined or left.
    ///
    /// - Parameter name: the container's name or ID.
    public func localNetworksChanged(of name: String) async {
        guard let found = try? await engine.inspect(name) else { return }
        await follow(found)
    }

    private func follow(_ found: ContainerInspection, joined: IPv4Block? = nil, left: IPv4Block? = nil) async {
        let isConfined = attachments(of: found.id).contains { nodeNetworks.networks[$0.networkID ?? ""]?.isInternal == true }
        let hasLocalExit = isConfined ? (try? await engine.hasLocalExit(found)) == true : false
        let own = attachments(of: found.id)
        let entry = entry(of: found)
        let overlays = own.count { $0.address != nil } + (entry?.task.networks.count { $0.localSpec == nil } ?? 0)
        let hasLocalNetworks = found.networkSettings?.networks?.count ?? 0 > overlays
        let resolver = (found.host?.nameservers ?? []).isEmpty ? EngineResolver(process: found.state.pid) : nil
        let name = found.name.map { String($0.trimmingPrefix("/")) }
        for var attachment in own {
            attachment.links = found.endpoint(requesting: attachment.address)?.links
            attachment.hasLocalNetworks = hasLocalNetworks
            attachment.hasLocalExit = hasLocalExit
            attachment.relaysToEngine = resolver != nil
            attachment.serviceTaskID = entry?.task.id
            attachments[attachment.task.id] = attachment
            guard attachment.task.status.container?.pid != found.state.pid || attachment.task.containerName != name else {
                continue
            }
            attachment.task.containerName = name
            attachment.task.status.container?.pid = found.state.pid
            save(attachment)
        }
        if isComplete, !own.isEmpty { await publishNetworks() }
        if found.state.pid > 0 {
            if let entry, entry.task.networks.contains(where: hasNames) {
                await entry.runner.redirectNames(of: found, isEnding: hasLocalNetworks)
            } else {
                await redirectNames(of: found, joined: joined, left: left, engine: resolver)
            }
            correctAddresses(of: found)
        }
        // The container of a task starts only once.
        if entry == nil { await updateGate(for: found) }
    }

    /// Returns the task that a container runs. See `TaskLabels.areOwn`.
    private func entry(of found: ContainerInspection) -> Entry? {
        guard let entry = found.config.labels?[TaskLabels.taskID].flatMap({ entries[$0] }) else { return nil }
        let hasTaskName = TaskLabels.areOwn(names: [found.name ?? ""]) { found.config.labels?[$0] }
        return hasTaskName || found.id == entry.task.status.container?.id ? entry : nil
    }

    /// Makes sure that other nodes can reach a running container. See `ContainerAddresses`.
    private func correctAddresses(of found: ContainerInspection) {
        let own = Set(attachments(of: found.id).compactMap(\.address))
        let endpoints = (found.networkSettings?.networks ?? [:]).values.compactMap { $0 }.filter {
            own.contains($0.address ?? "")
        }
        let addresses = endpoints.compactMap { endpoint in
            endpoint.address.flatMap { IPv4Address($0) }.flatMap { "\(MACAddress(overlay: $0))" == endpoint.mac ? nil : $0 }
        }
        guard !addresses.isEmpty else { return }
        do {
            try ContainerAddresses.correct(Set(addresses), in: "/proc/\(found.state.pid)/ns/net")
        } catch {
            logger.warning("cannot set a container's MAC address", metadata: ["container": "\(found.id)", "error": "\(error)"])
        }
    }

    /// Releases the reservation of a container that was not created, or is gone.
    public func release(_ id: String) {
        guard var attachment = attachments[id], !attachment.isReleased else { return }
        let container = attachment.task.status.container
        attachment.task.status = TaskRecord.Status(
            state: .shutdown, timestamp: now(), message: "container removed", container: container)
        save(attachment)
        openGate(after: attachment)
    }

    /// Releases the reservations of a container, in one network or in all.
    ///
    /// - Parameter network: the swarm's network ID; nil for all networks.
    /// - Returns: the IDs of the released attachments.
    @discardableResult
    public func release(container: String, from network: String? = nil) -> [String] {
        let ids = attachments.values.filter {
            $0.containerID == container && !$0.isReleased && (network == nil || $0.networkID == network)
        }.map(\.task.id)
        for id in ids { release(id) }
        if network == nil { formerAttachments[container] = nil }
        return ids
    }

    /// Releases the reservation of a container that was disconnected from a network, and repairs its names.
    ///
    /// - Returns: the IDs of the released attachments.
    public func disconnected(_ container: String, from network: String) async -> [String] {
        let attachment = attachments(of: container).first { $0.networkID == network }
        let ids = release(container: container, from: network)
        if let attachment { await follow(container, left: attachment) } else { await follow(container) }
        return ids
    }

    public var hasAttachments: Bool { attachments.values.contains { !$0.isReleased } }

    /// Stops the standalone containers in swarm networks. The engine starts those with a restart policy without asking the swarm.
    public func stopAttachedContainers() async {
        for container in Set(store.load().filter(\.isAttachment).compactMap(\.status.container?.id)) {
            do {
                try await engine.stop(container, grace: .zero)
            } catch let error as APIError where error.status == 404 || error.status == 304 {
                // The container is not running.
            } catch {
                logger.warning("cannot stop a container", metadata: ["container": "\(container)", "error": "\(error)"])
            }
        }
    }

    // MARK: What managers say

    func assign(attachment task: TaskRecord) {
        if attachments[task.id] != nil {
            attachments[task.id]?.isAssigned = true
        } else {
            save(task, isAssigned: true)
        }
    }

    /// Removes an attachment that managers have deleted. Its container is disconnected, because its address may be reassigned.
    ///
    /// A stopped container keeps its place, as with Docker.
    func remove(attachment id: String) {
        guard let attachment = attachments.removeValue(forKey: id) else { return }
        store.remove(id)
        unreported.remove(id)
        openGate(after: attachment)
        Task {
            if !attachment.isReleased, !attachment.task.isStoppedContainer { await disconnect([attachment]) }
            if attachment.task.hasLocalNetworks { removeUnusedLocalNetworks() }
        }
    }

    /// Returns attachments that are missing from a complete assignment, except those that managers have not assigned yet.
    func attachments(notIn assigned: Set<String>) -> [String] {
        attachments.values.filter { ($0.isAssigned || $0.isReleased) && !assigned.contains($0.task.id) }.map(\.task.id)
    }

    /// Disconnects containers from the engine's networks, and repairs their names.
    func disconnect(_ attachments: [Attachment]) async {
        do {
            let networks = Dictionary(try await engine.swarmNetworks().map { ($0.network, $0.id) }) { first, _ in first }
            for attachment in attachments {
                guard let container = attachment.containerID, let network = attachment.networkID.flatMap({ networks[$0] }) else {
                    continue
                }
                try await engine.disconnect(container, from: network)
                await follow(container, left: attachment)
            }
        } catch {
            logger.warning("cannot disconnect container from its network", metadata: ["error": "\(error)"])
        }
    }

    private func save(_ task: TaskRecord, isAssigned: Bool) {
        save(Attachment(task: task, since: .now, isAssigned: isAssigned))
    }

    private func save(_ attachment: Attachment) {
        attachments[attachment.task.id] = attachment
        store.save(attachment.task)
        queueStatus(of: attachment.task.id)
        attachmentSignal.yield()
    }

    // MARK: What the engine says

    /// Watches for removed containers while any of them has a reservation.
    func watchAttachments() async {
        for await _ in attachmentSignals where hasAttachments {
            let periodicCheck = Task {
                while !Task.isCancelled {
                    try? await Task.sleep(for: Attachment.creationTimeout / 3)
                    if !Task.isCancelled, self.hasOverdue { try? await self.resyncAttachments() }
                }
            }
            defer { periodicCheck.cancel() }
            while hasAttachments, !Task.isCancelled {
                do {
                    try await engine.changes(since: now()) {
                        try await self.resyncAttachments()
                    } each: { container, isRemoved in
                        if isRemoved {
                            await self.release(container: container)
                        } else {
                            await self.follow(container)
                        }
                    }
                } catch {
                    logger.debug("lost the engine's event stream", metadata: ["error": "\(error)"])
                }
                try? await Task.sleep(for: min(configuration.retryDelay, .milliseconds(250)))
            }
        }
    }

    private var hasOverdue: Bool { attachments.values.contains { !$0.isReleased && $0.isOverdue(at: .now) } }

    private func isAttached(_ container: String, like attachment: Attachment) -> Bool {
        attachments(of: container).contains { $0.networkID == attachment.networkID }
    }

    /// Catches up with the engine after a gap in its events.
    private func resyncAttachments() async throws {
        let known = attachments.filter { !$0.value.isReleased }
        let containers = try await engine.attachableContainers()
        // The engine may have restarted with other settings.
        engineFolder = nil
        let byID = Dictionary(containers.map { ($0.id, $0) }) { first, _ in first }
        formerAttachments = formerAttachments.filter { byID[$0.key] != nil }
        for (id, attachment) in known {
            if let containerID = attachment.containerID {
                guard let container = byID[containerID] else {
                    release(id)
                    continue
                }
                if container.state == "running", !attachment.isHeld(by: container) {
                    // The container was disconnected through the engine itself.
                    release(id)
                    await follow(containerID, left: attachment)
                } else {
                    await follow(containerID)
                }
            } else if let container = containers.first(where: {
                attachment.isHeld(by: $0) && !isAttached($0.id, like: attachment)
            }) {
                // The engine created the container, but the caller never reported it.
                await attached(id, container: container.id)
            } else if attachment.isOverdue(at: .now) {
                release(id)
            }
        }
    }
}
