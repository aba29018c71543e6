import DockerAPI
import DockerAPIClient
import Logging
import NIOCore
import SwarmModel
import SwarmRPC
import SwarmSupport

/// Runs the tasks that managers assign to this node.
///
/// It does not depend on managers: assignments are saved on disk. When swarmd stops, containers keep running, and the next
/// process takes them over.
public actor Worker {
    public struct Configuration: Sendable {
        public var nodeID: String
        /// The engine's own unix socket.
        public var engineSocket: String
        /// The folder for saved tasks, such as `/var/lib/docker/swarm/tasks`.
        public var stateDirectory: String
        /// The folder in memory for secrets and configs, such as `/run/swarmd/tasks`.
        public var runDirectory: String
        /// The delay before a failed step is retried.
        public var retryDelay: Duration = .seconds(1)
        /// The time between the end of new connections to a task and its stop.
        public var drainTime = Timeouts.ofThisHost.drain
        /// The time that a standalone container waits for its network.
        public var attachTimeout: Duration = .seconds(30)

        public init(nodeID: String, engineSocket: String, stateDirectory: String, runDirectory: String) {
            self.nodeID = nodeID
            self.engineSocket = engineSocket
            self.stateDirectory = stateDirectory
            self.runDirectory = runDirectory
        }
    }

    struct Entry {
        var task: TaskRecord
        let runner: TaskRunner
        let running: Task<Void, Never>
    }

    let configuration: Configuration
    let engine: EngineClient
    let store: TaskStore
    let files: TaskFiles
    let logger: Logger
    let now: @Sendable () -> Timestamp
    let networks: any DataPlane
    let localNetworks: LocalNetworks
    private let images: ImagePuller
    private let describe: @Sendable () async -> SwarmNode.Description
    private var hasLoaded = false
    private(set) var hasEnded = false
    var entries: [String: Entry] = [:]
    private var data: [TaskData.Key: TaskData] = [:]
    /// The networks received in this process.
    var nodeNetworks = NodeNetworks()
    /// The same, also while the data plane has not taken them yet.
    private var newestNetworks = NodeNetworks()
    private var publications = 0
    /// True if the node is paused or drained.
    var isUnavailable = false
    var isolatedNodes: Set<String> = []
    /// True once the containers of the tasks that ended before the engine's shutdown are being removed.
    var hasClearedHistory = false
    /// The networks that this node has left, as long as it has tasks in them.
    var formerNetworks: [String: NetworkResource] = [:]
    /// The node of a leader that has fallen silent, and the task that ends this suspicion.
    var silentLeader: (nodeID: String, end: Task<Void, any Error>?)?
    /// Address reservations of standalone containers, by ID.
    var attachments: [String: Attachment] = [:]
    /// The attachments that were disconnected, by container and by this node's address there, which may remain its DNS server.
    var formerAttachments: [String: [String: Attachment]] = [:]
    let resolverGate = ResolverGate(timeout: Timeouts.ofThisHost.engine)
    /// The engine's `data-root`; nil until it is needed.
    var engineFolder: String?
    let attachmentSignals: AsyncStream<Void>
    let attachmentSignal: AsyncStream<Void>.Continuation
    /// True once this process has received a complete assignment. Tasks that are not in it are orphans.
    var isComplete = false
    private var orphanRemoval: Task<Void, Never>?
    var unreported: Set<String> = []
    private let statusChanges = Broadcast<Void>(buffering: .bufferingNewest(1))
    /// The IDs of tasks whose status changes after their start.
    let startedTasks = Broadcast<String>(buffering: .unbounded)
    /// Signals that the engine has ended.
    public nonisolated let engineEnds = Broadcast<Void>(buffering: .bufferingNewest(1))
    /// True while the engine sends events.
    private var isFollowingEngine = false
    /// Signals changes of this node's networks.
    let networkChanges = Broadcast<Void>(buffering: .bufferingNewest(1))

    /// - Parameters:
    ///   - networks: implements overlay networks.
    ///   - describe: describes the node, for templates.
    public init(
        _ configuration: Configuration, networks: any DataPlane = NoDataPlane(), group: any EventLoopGroup, logger: Logger,
        now: @escaping @Sendable () -> Timestamp,
        describe: @escaping @Sendable () async -> SwarmNode.Description
    ) {
        self.configuration = configuration
        self.networks = networks
        engine = EngineClient(socket: configuration.engineSocket, group: group)
        localNetworks = LocalNetworks(engine: engine, logger: logger)
        images = ImagePuller(engine)
        store = TaskStore(path: configuration.stateDirectory, logger: logger)
        files = TaskFiles(path: configuration.runDirectory)
        self.logger = logger
        self.now = now
        self.describe = describe
        (attachmentSignals, attachmentSignal) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Resumes saved tasks, and follows the engine until cancelled. Containers keep running.
    public func run() async {
        load()
        let networking = Task(executorPreference: Task.executor) { [networks] in await networks.run() }
        let attaching = Task(executorPreference: Task.executor) { await self.watchAttachments() }
        await followEngine()
        hasEnded = true
        startedTasks.finish()
        networkChanges.finish()
        orphanRemoval?.cancel()
        // Before the networks end: a task without its network would count as failed.
        for entry in entries.values {
            await entry.runner.detach()
            entry.running.cancel()
        }
        for other in [networking, attaching] {
            other.cancel()
            await other.value
        }
        for entry in entries.values { await entry.running.value }
    }

    private func load() {
        guard !hasLoaded else { return }
        hasLoaded = true
        for task in store.load() {
            if task.isAttachment {
                attachments[task.id] = Attachment(saved: task)
                unreported.insert(task.id)
                attachmentSignal.yield()
            } else {
                startRunner(for: task, isNew: false)
            }
        }
    }

    // MARK: Assignments

    /// Applies a complete assignment, or changes to the last one.
    public func apply(_ assignments: Assignments) async {
        load()
        guard !hasEnded else { return }
        if assignments.isComplete { data = [:] }
        for item in assignments.data { data[item.key] = item }
        for id in assignments.removedSecrets { data[TaskData.Key(.secret, id)] = nil }
        for id in assignments.removedConfigs { data[TaskData.Key(.config, id)] = nil }
        let isFirst = assignments.isComplete && !isComplete
        if assignments.isComplete {
            isComplete = true
            leaveSilentLeaderToSuccessor()
        }
        if assignments.isComplete || !assignments.network.isEmpty {
            var updated = assignments.isComplete ? NodeNetworks() : nodeNetworks
            updated.apply(assignments.network)
            recordFormerNetworks(before: updated)
            // Networks come before the tasks that use them.
            newestNetworks = annotated(updated, for: assignments.tasks)
            await publishNetworks()
            nodeNetworks = updated
            networkChanges.send(())
        }
        for task in assignments.tasks {
            if task.isAttachment { assign(attachment: task) } else { await assign(task) }
        }
        var removed = assignments.removedTasks
        if assignments.isComplete {
            let assigned = Set(assignments.tasks.map(\.id))
            removed = entries.keys.filter { !assigned.contains($0) } + attachments(notIn: assigned)
        }
        for id in removed {
            remove(attachment: id)
            await entries[id]?.runner.remove()
        }
        if !assignments.data.isEmpty || !assignments.network.isEmpty || isFirst {
            for entry in entries.values where entry.task.status.state < .running { await entry.runner.dependenciesArrived() }
        }
        if isFirst { removeOrphans() }
    }

    /// Stops and removes the tasks of a node that was removed from the swarm. Their replacements run elsewhere.
    func removeTasks() async {
        load()
        for entry in entries.values { await entry.runner.remove() }
    }

    /// Passes the newest networks to the data plane. If calls overlap, the last state to arrive is the newest one.
    func publishNetworks() async {
        publications += 1
        var published: Int
        repeat {
            published = publications
            await networks.update(withoutUnreachableTasks(annotated(newestNetworks)))
        } while published != publications
    }

    /// Returns the networks with what only this node knows about its containers.
    ///
    /// - Parameter new: tasks that have just arrived.
    private func annotated(_ networks: NodeNetworks, for new: [TaskRecord] = []) -> NodeNetworks {
        var networks = networks
        for task in new + entries.values.lazy.map(\.task).filter(\.hasLocalNetworks) where task.hasLocalNetworks {
            let hasExit = task.networks.contains { $0.localSpec.map { $0.isInternal != true } ?? false }
            for key in task.networks.map({ NodeNetworks.Key($0.networkID, task.id) }) {
                networks.endpoints[key]?.hasLocalNetworks = true
                networks.endpoints[key]?.hasLocalExit = hasExit
            }
        }
        for (id, attachment) in attachments {
            let key = NodeNetworks.Key(attachment.networkID ?? "", id)
            networks.endpoints[key]?.containerID = attachment.serviceTaskID ?? attachment.containerID
            networks.endpoints[key]?.relaysToEngine = attachment.relaysToEngine
            networks.endpoints[key]?.links = attachment.links
            networks.endpoints[key]?.hasLocalNetworks = attachment.hasLocalNetworks
            networks.endpoints[key]?.hasLocalExit = attachment.hasLocalExit
        }
        return networks
    }

    /// The node-local networks of this node's tasks and containers, by ID.
    var localSpecs: [String: NetworkSpec] {
        let tasks = entries.values.map(\.task) + attachments.values.map(\.task)
        return tasks.flatMap(\.networks).reduce(into: [:]) { $0[$1.networkID] = $1.localSpec }
    }

    func removeUnusedLocalNetworks() {
        Task { await localNetworks.removeAll { await Set(self.localSpecs.keys) } }
    }

    private func assign(_ task: TaskRecord) async {
        guard var entry = entries[task.id] else {
            store.save(task)
            // If the task has advanced elsewhere, its container may exist.
            return startRunner(for: task, isNew: task.status.state <= .assigned)
        }
        guard
            entry.task.desiredState != task.desiredState || entry.task.startsAfter != task.startsAfter
                || entry.task.registryAuth != task.registryAuth
        else { return }
        entry.task.registryAuth = task.registryAuth
        entry.task.desiredState = task.desiredState
        entry.task.startsAfter = task.startsAfter
        entries[task.id] = entry
        store.save(entry.task)
        await entry.runner.update(task)
    }

    private func startRunner(for task: TaskRecord, isNew: Bool) {
        let runner = TaskRunner(task, isNew: isNew, context: taskContext())
        unreported.insert(task.id)
        entries[task.id] = Entry(
            task: task, runner: runner,
            running: Task(executorPreference: Task.executor) {
                await runner.run()
                guard await !runner.isDetached, !Task.isCancelled else { return }
                await self.discard(task.id)
            })
    }

    private func discard(_ taskID: String) {
        if entries.removeValue(forKey: taskID)?.task.hasLocalNetworks == true { removeUnusedLocalNetworks() }
        unreported.remove(taskID)
        store.remove(taskID)
    }

    private func taskContext() -> TaskContext {
        TaskContext(
            engine: engine, images: images, files: files, node: { [weak self] in await self?.facts() ?? Self.unknown },
            data: { [weak self] task in try await self?.data(of: task) }, networks: networks, localNetworks: localNetworks,
            removeAfterShutdown: { [weak self] in await self?.removeAfterShutdown($0) },
            engineVersion: { [describe] in await describe().engine?.version }, drainTime: configuration.drainTime,
            report: { [weak self] id, status in await self?.record(id, status) }, now: now, retryDelay: configuration.retryDelay,
            logger: logger)
    }

    private static let unknown = NodeFacts(id: "", hostname: "", architecture: "", system: "")

    private func facts() async -> NodeFacts {
        let description = await describe()
        return NodeFacts(
            id: configuration.nodeID, hostname: description.hostname ?? "",
            architecture: description.platform?.architecture ?? "",
            system: description.platform?.os ?? "")
    }

    /// Returns nil if some of the data has not arrived yet.
    private func data(of task: TaskRecord) throws -> [TaskData]? {
        var found: [TaskData] = []
        for reference in DataReference.all(of: task) {
            if let item = data[TaskData.Key(reference.kind, reference.id)] {
                found.append(item)
            } else if !isComplete {
                return nil
            }
        }
        return found
    }

    // MARK: Statuses

    private func record(_ taskID: String, _ status: TaskRecord.Status) {
        guard var entry = entries[taskID] else { return }
        entry.task.status = status
        entries[taskID] = entry
        // Earlier states can be derived from the container.
        if status.state >= .starting { store.save(entry.task) }
        queueStatus(of: taskID)
        if status.hasRun { startedTasks.send(taskID) }
    }

    /// Queues a task's status for the next report.
    func queueStatus(of taskID: String) {
        unreported.insert(taskID)
        statusChanges.send(())
    }

    /// Queues all statuses, for a new session with a manager.
    ///
    /// - Returns: signals when `takeStatuses` has something to return.
    public func subscribeToStatuses() -> AsyncStream<Void> {
        unreported = Set(entries.keys).union(attachments.keys)
        return statusChanges.subscribe(first: [()])
    }

    /// Returns queued statuses, at most `count`.
    public func nextStatuses(limit: Int) -> [TaskReport] {
        let ids = unreported.prefix(limit)
        unreported.subtract(ids)
        return ids.compactMap { id in
            (entries[id]?.task ?? attachments[id]?.task).map {
                TaskReport(taskID: id, status: $0.status, containerName: $0.containerName)
            }
        }
    }
}

/// Follows the engine's events for all tasks.
extension Worker {
    func followEngine() async {
        while !Task.isCancelled {
            do {
                try await engine.events(of: configuration.nodeID, since: now()) {
                    try await self.resync()
                } each: { event in
                    await self.runner(of: event.taskID)?.observe(event)
                }
                logger.debug("engine closed the event stream")
            } catch {
                logger.debug("lost the engine's event stream", metadata: ["error": "\(error)"])
            }
            if isFollowingEngine, !Task.isCancelled { engineEnds.send(()) }
            isFollowingEngine = false
            try? await Task.sleep(for: min(configuration.retryDelay, .milliseconds(250)))
        }
    }

    /// The IDs of the containers that tasks have reported.
    public var taskContainers: Set<String> { Set(entries.values.compactMap(\.task.status.container?.id)) }

    private func runner(of taskID: String) -> TaskRunner? { entries[taskID]?.runner }

    /// Catches up with the engine after a gap in its events.
    private func resync() async throws {
        isFollowingEngine = true
        let containers = try await engine.containers(of: configuration.nodeID).filter(\.hasTaskName)
        let states = Dictionary(containers.map { ($0.taskID, $0.state) }) { first, _ in first }
        for (id, entry) in entries { await entry.runner.observe(listed: states[id]) }
        removeOrphans()
    }

    /// Removes containers and files of tasks that are no longer assigned, once managers have sent a complete assignment.
    func removeOrphans() {
        guard isComplete else { return }
        // Run in the background, so that heartbeats to the manager continue.
        orphanRemoval?.cancel()
        orphanRemoval = Task {
            for taskID in files.taskIDs() where entries[taskID] == nil { files.removeAll(of: taskID) }
            do {
                for container in try await engine.containers(of: configuration.nodeID)
                where container.hasTaskName && entries[container.taskID] == nil {
                    logger.info(
                        "removing orphaned container",
                        metadata: ["container": "\(container.id)"])
                    try await engine.remove(container.id)
                }
                removeUnusedLocalNetworks()
            } catch {
                // Retried when the engine is available again.
                logger.debug("cannot remove all orphaned containers yet", metadata: ["error": "\(error)"])
            }
        }
    }

    /// Returns true if the engine has overlay networks, although the node is in no swarm because its state was deleted.
    public static func hasLeftovers(engineSocket: String, group: any EventLoopGroup) async -> Bool {
        (try? await EngineClient(socket: engineSocket, group: group).swarmNetworks())?.contains(where: \.isOverlay) == true
    }

    /// Removes all containers, networks and files of a node that leaves the swarm. Call it after `run` has ended.
    public func removeAll() async {
        // A locked manager has loaded nothing.
        let saved = store.load()
        for task in saved where task.isAttachment && attachments[task.id] == nil {
            attachments[task.id] = Attachment(saved: task)
        }
        let known = Set(saved.filter { !$0.isAttachment }.compactMap(\.status.container?.id))
        store.removeAll()
        for taskID in files.taskIDs() { files.removeAll(of: taskID) }
        do {
            for container in try await engine.containers(of: nil) where container.hasTaskName || known.contains(container.id) {
                try await engine.remove(container.id)
            }
        } catch {
            logger.warning("cannot remove task containers", metadata: ["error": "\(error)"])
        }
        // Disconnect standalone containers first, because a network in use cannot be removed.
        let former = attachments.values.filter { !$0.task.isStoppedContainer }
        attachments = [:]
        await disconnect(former)
        await networks.removeAll()
    }
}
