import DockerAPI
import DockerAPIClient
import Logging
import SwarmModel

/// Runs one task: creates, starts, watches, stops and removes its container. It follows the engine's events.
actor TaskRunner {
    private var task: TaskRecord
    private var stateMachine: TaskStateMachine
    private let context: TaskContext
    /// The container's ID, or its name until the ID is known.
    private var container: String
    /// The container's exit, as reported by events.
    private var exit: (code: Int, cause: String?)?
    private var isGone = false
    private var health: ContainerEvent.Kind?
    private var cause: String?
    private var pulling: Pull?
    private var processWatch: ProcessWatch?
    /// True after the first attempt to start the container. The response may have been lost.
    private var hasRequestedStart = false
    /// True once new connections to the task are blocked.
    private var hasDrained = false
    /// True if the container's state must be read before the next action.
    private var needsRefresh: Bool
    private var isRemoving = false
    /// Consecutive failures to reach the engine.
    private var attempts = 0
    private(set) var isDetached = false
    private let signals: AsyncStream<Void>
    private let signalled: AsyncStream<Void>.Continuation

    private enum Pull: Sendable {
        case inProgress(Task<Void, Never>)
        /// With the reason if the pull has failed.
        case finished(failure: String?)
    }

    /// - Parameter isNew: true if the task cannot have a container yet.
    init(_ task: TaskRecord, isNew: Bool, context: TaskContext) {
        self.task = task
        self.context = context
        stateMachine = TaskStateMachine(task.status, desired: task.desiredState, now: context.now)
        container = task.status.container?.id ?? task.name
        needsRefresh = !isNew
        (signals, signalled) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// Runs until the task is removed or detached.
    func run() async {
        var reported = task.status
        while !isDetached, !Task.isCancelled {
            let action = stateMachine.advance()
            if stateMachine.status != reported {
                reported = stateMachine.status
                if reported.state.isTerminal { context.files.remove(for: task) }
                await context.report(task.id, reported)
            }
            do {
                if needsRefresh {
                    try await refresh()
                    needsRefresh = false
                } else if isRemoving, action == .wait || action == .stop {
                    return try await removeContainer()
                } else {
                    try await perform(action)
                }
                attempts = 0
            } catch let error as EngineUnreachable {
                context.logger.debug("task waits for the engine", metadata: ["task": "\(task.id)", "error": "\(error)"])
                // Back off: the worker signals when the engine is available again.
                attempts += 1
                await waitForChange(atMost: context.retryDelay * min(1 << min(attempts - 1, 5), 30))
            } catch is CancellationError {
                return
            } catch {
                await handle(error, during: action)
            }
        }
    }

    private func perform(_ action: TaskStateMachine.Action) async throws {
        switch action {
        case .prepare: try await prepare()
        case .start: try await start()
        case .watch: try await watch()
        case .stop: try await stop()
        case .wait: await waitForChange()
        }
    }

    /// Handles an error of the engine or an invalid task.
    private func handle(_ error: any Error, during action: TaskStateMachine.Action) async {
        switch action {
        case .prepare: stateMachine.handle(.failed("\(error)"))
        case .start: stateMachine.handle(.failed("starting container failed: \(error)"))
        case .watch, .stop, .wait:
            // Keep a running container under control.
            context.logger.warning(
                "engine refused a request for a task", metadata: ["task": "\(task.id)", "error": "\(error)"])
            await waitForChange(atMost: context.retryDelay)
        }
    }

    // MARK: Worker

    /// Applies changes by managers.
    func update(_ new: TaskRecord) {
        task.desiredState = new.desiredState
        task.registryAuth = new.registryAuth
        task.startsAfter = new.startsAfter
        stateMachine.desired = new.desiredState
        signal()
    }

    /// Stops the task and removes its container.
    func remove() {
        isRemoving = true
        stateMachine.desired = .remove
        signal()
    }

    /// Stops managing the container, and leaves it as it is.
    func detach() {
        isDetached = true
        if case .inProgress(let pull) = pulling { pull.cancel() }
        signal()
    }

    func observe(_ event: ContainerEvent) {
        // The ID is unknown until the engine has answered, and the user may rename the container.
        guard event.hasTaskName || event.containerID == container else { return }
        switch event.kind {
        case .died(let code): exit = (code, cause)
        case .ranOutOfMemory: cause = "out of memory"
        case .healthy, .unhealthy: health = event.kind
        case .destroyed: isGone = true
        }
        signal()
    }

    /// Compares the container's state with the engine's list, because events may have been missed. Nil if it is not listed.
    func observe(listed state: String?) {
        let expected: Bool
        switch stateMachine.status.state {
        case .starting, .running: expected = state == "running"
        case .ready: expected = state == "created"
        default: expected = true
        }
        if !expected { needsRefresh = true }
        if !expected || attempts > 0 { signal() }
    }

    /// Signals that secrets, configs or networks have arrived.
    func dependenciesArrived() { signal() }

    // MARK: Waiting

    func signal() { signalled.yield() }

    /// Waits until something has changed since the last wait, or the task is cancelled.
    private func waitForChange() async { for await _ in signals { return } }

    /// Waits until something changes, at most for a duration.
    private func waitForChange(atMost duration: Duration) async {
        let timer = Task {
            try await Task.sleep(for: duration)
            self.signal()
        }
        await waitForChange()
        timer.cancel()
    }
}

/// The steps of a task. An action returns when it is done or when something has changed; `run` then continues with the next one.
extension TaskRunner {
    /// Pulls the image, writes secrets and configs, and creates the container.
    func prepare() async throws {
        guard let spec = task.spec.container, let image = spec.image else {
            throw InvalidTask("this node can only run containers")
        }
        // Validate the spec before pulling the image.
        let node = await context.node()
        let plain = try ContainerConfiguration(task, on: node)
        guard let data = try await context.data(task) else { return await waitForChange() }
        guard await pull(image) else { return await waitForChange() }
        guard let overlays = try await context.networks.endpoints(of: task) else { return await waitForChange() }
        let endpoints = try await context.localNetworks.endpoints(of: task, besides: overlays)
        var mounts = try await context.files.write(data, for: task, on: node, root: ContainerRoot(of: context.engine))
        if let hosts = HostsFile(task, plain), let mount = try context.files.write(hosts, for: task),
            !mounts.contains(where: { $0.target == HostsFile.target })
        {
            mounts.append(mount)
        }
        let configuration = try ContainerConfiguration(task, on: node, files: mounts, endpoints: endpoints)
        try Self.requireSources(configuration.host.mounts ?? [])
        do {
            container = try await context.engine.create(configuration, name: task.name)
        } catch let error as APIError where error.status == 409 {
            // An earlier request may have succeeded although its response was lost.
            guard let found = try await context.engine.inspect(task.name),
                found.config.labels?[TaskLabels.taskID] == task.id
            else { throw error }
            return update(from: found)
        } catch let error as APIError where error.message.hasPrefix("No such image") {
            // Docker gives the reason from version 29 on.
            let major = Int(await context.engineVersion()?.prefix { $0.isNumber } ?? "") ?? 0
            guard major >= 29, case .finished(let failure?) = pulling else { throw error }
            throw InvalidTask(failure)
        }
        stateMachine.handle(.created(container: container))
    }

    /// Returns true once the pull has ended, even with an error: the image may already be present.
    private func pull(_ image: String) async -> Bool {
        switch pulling {
        case .finished: return true
        case .inProgress: return false
        case nil:
            let auth = task.registryAuth ?? task.spec.container?.registryAuthentication
            pulling = .inProgress(
                Task { [images = context.images, logger = context.logger] in
                    do {
                        try await images.pull(image, auth: auth)
                        self.pullEnded(failure: nil)
                    } catch {
                        logger.info("cannot pull image", metadata: ["image": "\(image)", "error": "\(error)"])
                        self.pullEnded(failure: "\(error)")
                    }
                })
            return false
        }
    }

    private func pullEnded(failure: String?) {
        pulling = .finished(failure: failure)
        signal()
    }

    private static func requireSources(_ mounts: [Mount]) throws {
        for mount in mounts where mount.kind == "bind" && mount.bind?.createMountpoint != true {
            guard let source = mount.source, !FileStatus.exists(source) else { continue }
            throw InvalidTask("invalid mount config for type \"bind\": bind source path does not exist: \(source)")
        }
    }

    /// Starts the container if needed, and waits until it is healthy.
    func start() async throws {
        if try await handleExit() { return }
        if stateMachine.status.container?.pid ?? 0 == 0 {
            // The response to an earlier attempt was lost: the container may be running, or have ended.
            if hasRequestedStart {
                try await refresh()
                guard stateMachine.status.state == .starting, stateMachine.status.container?.pid ?? 0 == 0, exit == nil, !isGone
                else {
                    return
                }
            }
            try await checkFiles()
            if try await !ensureFiles() { return await waitForChange() }
            let plain = try ContainerConfiguration(task, on: await context.node())
            // The name in it may be the container's ID.
            if let hosts = HostsFile(task, plain) {
                _ = try context.files.write(hosts, for: task, container: stateMachine.status.container?.id ?? container)
            }
            hasRequestedStart = true
            try await context.engine.start(container)
            guard let found = try await context.engine.inspect(container) else { return isGone = true }
            update(from: found)
            return await redirectNames(of: found)
        }
        // The engine reports each change of health only once, so a missed event would leave the task here.
        if health == nil { await waitForChange(atMost: context.retryDelay * 5) }
        guard exit == nil, !isGone, !isDetached else { return }
        if health == .unhealthy { return try await stopUnhealthy() }
        health = nil
        try await refresh()
    }

    /// Keeps the engine from answering with addresses in the ingress network. See `NameRedirection`.
    ///
    /// - Parameter isEnding: true if the container is now in a local network, whose names only the engine knows.
    func redirectNames(of found: ContainerInspection, isEnding: Bool = false) async {
        guard found.state.pid > 0, task.networks.count > 1, let namespace = found.networkSettings?.namespace.nonEmpty else {
            return
        }
        do {
            guard let endpoints = try await context.networks.endpoints(of: task),
                let redirection = NameRedirection(namespace: namespace, task: task, endpoints: endpoints)
            else { return }
            try await context.networks.redirectNames(isEnding ? redirection.ended : redirection)
        } catch {
            context.logger.info(
                "a task may get wrong addresses for names", metadata: ["task": "\(task.id)", "error": "\(error)"])
        }
    }

    /// Writes secrets and configs again if they are missing, as after a restart of the host.
    private func ensureFiles() async throws -> Bool {
        guard !context.files.exist(for: task) else { return true }
        guard let data = try await context.data(task) else { return false }
        _ = try await context.files.write(data, for: task, on: context.node(), root: ContainerRoot(of: context.engine))
        return true
    }

    /// Refuses the secrets and configs that Docker cannot write.
    private func checkFiles() async throws {
        let data = try await context.data(task) ?? []
        try DataContents.checkTemplating(of: data)
        try DataReference.checkOwners(of: task)
    }

    func watch() async throws {
        if try await handleExit() { return }
        if health == .unhealthy { return try await stopUnhealthy() }
        if processWatch == nil, !task.networks.isEmpty, let process = stateMachine.status.container?.pid {
            processWatch = ProcessWatch(process, of: container) { [weak self] in Task { await self?.processEnded() } }
        }
        await waitForChange()
    }

    /// Takes a task that has crashed out of load balancing, before the engine knows its exit status.
    private func processEnded() async {
        guard stateMachine.status.state == .running, !hasDrained, !isDetached else { return }
        stateMachine.handle(.lostProcess(container: container))
        signal()
        await context.networks.drain(task.id)
    }

    private func stopUnhealthy() async throws {
        cause = "dockerexec: unhealthy container"
        health = nil
        try await stopContainer()
        if exit == nil, !isGone { try await refresh() }
    }

    /// Returns true if the container has ended.
    private func handleExit() async throws -> Bool {
        if let exit {
            try await endTask(code: exit.code, cause: exit.cause)
            return true
        }
        guard isGone else { return false }
        stateMachine.handle(.failed("No such container: \(container)"))
        return true
    }

    /// Ends the task after its container's exit.
    ///
    /// Only the next engine can tell that a shutdown was the cause.
    private func endTask(code: Int, cause: String?) async throws {
        guard try await context.engine.hasStoppedForShutdown(container) else {
            return stateMachine.handle(.exited(container: container, code: code, cause: cause))
        }
        stateMachine.handle(.failed("No such container: \(task.name)"))
        await context.removeAfterShutdown(container)
    }

    /// Stops the container because managers want the task to stop.
    func stop() async throws {
        if case .inProgress(let pull) = pulling { pull.cancel() }
        let exists = stateMachine.status.container != nil || stateMachine.status.state >= .preparing
        if exists, exit == nil {
            try await drain()
            try await stopContainer()
            if exit == nil { try await refreshExit() }
        }
        let (id, code) = (stateMachine.status.container?.id, exit?.code)
        stateMachine.handle(.stopped(container: id, code: code))
    }

    /// Stops new connections to the task, and gives existing ones time to end.
    private func drain() async throws {
        guard !task.networks.isEmpty, stateMachine.status.state == .running, !hasDrained else { return }
        hasDrained = true
        await context.networks.drain(task.id)
        let end = ContinuousClock.now + context.drainTime
        while exit == nil, !isGone, ContinuousClock.now < end {
            try Task.checkCancellation()
            await waitForChange(atMost: end - ContinuousClock.now)
        }
    }

    private func stopContainer() async throws {
        let grace = task.spec.container?.stopGracePeriod.map { Duration.nanoseconds($0) } ?? .seconds(10)
        do {
            try await context.engine.stop(container, grace: grace)
        } catch let error as APIError where error.status == 404 || error.status == 304 {
            // The container is not running.
        }
    }

    /// Usually the event arrives before the response. Ask the engine if it did not.
    private func refreshExit() async throws {
        guard let found = try await context.engine.inspect(container) else { return }
        if found.state.status == "exited" || found.state.status == "dead" { exit = (found.state.exitCode, nil) }
    }

    /// Stops and removes the container with its anonymous volumes.
    func removeContainer() async throws {
        if !stateMachine.status.state.isTerminal {
            try await stop()
            await context.report(task.id, stateMachine.status)
        }
        try await context.engine.remove(container)
        context.files.remove(for: task)
    }

    // MARK: Container state

    /// Updates the task from the container's current state.
    func refresh() async throws {
        guard !stateMachine.status.state.isTerminal else { return }
        guard let found = try await context.engine.inspect(container), found.config.labels?[TaskLabels.taskID] == task.id
        else {
            // A missing container is an error only after it was created.
            if stateMachine.status.state >= .ready, stateMachine.desired < .shutdown {
                stateMachine.handle(.failed("No such container: \(container)"))
            }
            return
        }
        update(from: found)
    }

    func update(from found: ContainerInspection) {
        container = found.id
        switch found.state.status {
        case "created": stateMachine.handle(.created(container: found.id))
        case "exited", "dead":
            exit = (
                found.state.exitCode,
                cause ?? found.state.error.nonEmpty ?? (found.state.wasKilledForMemory == true ? "out of memory" : nil)
            )
            stateMachine.handle(.starting(container: found.id, pid: 0))
        case "removing": isGone = true
        default:
            let ports = PublishedPorts.ports(of: task, found)
            switch found.state.health?.status {
            case "starting":
                stateMachine.handle(.starting(container: found.id, pid: found.state.pid))
            case "unhealthy":
                stateMachine.handle(.starting(container: found.id, pid: found.state.pid))
                health = .unhealthy
            default: stateMachine.handle(.running(container: found.id, pid: found.state.pid, ports: ports))
            }
        }
    }
}
