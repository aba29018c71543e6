import FoundationEssentials
import Glibc
import Logging
import NIOCore
import Processes
import SwarmSupport

/// Runs the local etcd as a child process. It restarts etcd after a crash, and etcd never outlives swarmd.
///
/// etcd's corruption checks stay off, because every value is authenticated. The check at startup delays managers that start together by
/// 15 s, and the periodic one stops the whole swarm when it finds a difference.
public actor EtcdProcess {
    public enum Event: Sendable, Equatable {
        /// etcd accepts requests.
        case ready
        /// etcd exited unexpectedly and will be restarted. The text is the reason.
        case died(String)
        /// Another manager removed this member from the cluster. etcd is not restarted.
        case removed
    }

    /// etcd did not start.
    public struct StartError: Error, CustomStringConvertible {
        public var reason: String
        public var description: String { "cannot start the swarm's store: \(reason)" }
    }

    /// Another manager removed this member from the cluster. Its data cannot be used to join again.
    public struct Removed: Error, CustomStringConvertible {
        public var description: String { "another manager removed this node from the swarm's store" }
    }

    private enum State {
        case idle
        case running(ChildProcess?, supervisor: Task<Void, Never>?)
        case stopped
    }

    public nonisolated let configuration: EtcdConfiguration
    /// Survives restarts of etcd; `stop` closes it.
    public nonisolated let connection: EtcdConnection
    /// Supports a single consumer, and buffers the newest 16 events.
    public nonisolated let events: AsyncStream<Event>

    private let eventContinuation: AsyncStream<Event>.Continuation
    private let group: any EventLoopGroup
    private let logger: Logger
    private let log: EtcdLog
    private var state = State.idle
    private var wasReady = false
    /// True while the only member starts.
    private var awaitsElection = false
    private var flags = EtcdFlags.experimental
    /// The trusted authorities that etcd has read.
    private var authorities: Data?
    /// The process that was ended to start a new one at once.
    private var replaced: Int32?
    /// The reason of the last crash, until etcd is ready again. The log has only the errors of the newest process.
    private var crash: String?
    private var upkeep: Task<Void, Never>?

    public init(_ configuration: EtcdConfiguration, group: any EventLoopGroup, logger: Logger) throws {
        self.configuration = configuration
        self.group = group
        self.logger = logger
        log = EtcdLog(logger)
        (events, eventContinuation) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(16))
        connection = try EtcdConnection(socket: configuration.socket, group: group)
    }

    /// True from a crash for lack of space until etcd is ready again.
    public var isDiskFull: Bool { crash?.contains(Self.noSpace) == true }

    private static let noSpace = "no space left on device"

    private var reserve: DiskReserve { DiskReserve(dataDirectory: configuration.dataDirectory) }

    /// The process ID, or nil if etcd is not running.
    public var processID: Int32? {
        if case .running(let child?, _) = state { child.id } else { nil }
    }

    /// Starts etcd and keeps it running until `stop`. Returns before etcd accepts requests: see `waitUntilReady`.
    public func start() async throws {
        guard case .idle = state else { return }
        guard access(configuration.executable, X_OK) == 0 else {
            throw StartError(reason: "\(configuration.executable) not found. Install etcd: apt-get install etcd-server")
        }
        for directory in [configuration.dataDirectory, configuration.socketDirectory] {
            do {
                try FileManager.default.createDirectory(
                    atPath: directory, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
                try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: directory)
            } catch {
                throw StartError(reason: "cannot create \(directory): \(error)")
            }
        }
        // A member with data may know of others.
        let hasData = FileManager.default.fileExists(atPath: "\(configuration.dataDirectory)/member")
        let isFirst = configuration.start == .newCluster && !hasData
        state = .running(nil, supervisor: nil)
        let child = try await spawn()
        guard case .running = state else {
            child.send(signal: SIGKILL)
            return
        }
        state = .running(child, supervisor: Task(executorPreference: Task.executor) { await self.supervise(child) })
        if case .join = configuration.start {
            Task(executorPreference: Task.executor) { try await self.repeatLostRegistration() }
        }
        if isFirst || configuration.isAlone { startElection() }
        let upkeep = StoreUpkeep(members: EtcdMembers(connection), quota: configuration.quota, reserve: reserve, logger: logger)
        self.upkeep = Task(executorPreference: Task.executor) { await upkeep.run() }
    }

    /// Waits until etcd accepts requests, which requires a cluster with a leader.
    ///
    /// - Throws: `StartError` after `limit`, `Removed`, or `StoreError.closed` if etcd was stopped.
    @discardableResult
    public func waitUntilReady(within limit: Duration) async throws -> StoreStatus {
        let end = ContinuousClock.now + limit
        while true {
            do {
                let status = try await EtcdMembers(connection).status(within: min(configuration.timeouts.connection, end - .now))
                (wasReady, awaitsElection) = (true, false)
                reserve.renew()
                crash = nil
                return status
            } catch is CancellationError {
                throw CancellationError()
            } catch {
                if case .stopped = state { throw StoreError.closed }
                if log.reportsRemoval { throw Removed() }
                guard ContinuousClock.now < end else { throw StartError(reason: crash ?? log.lastError ?? "\(error)") }
                try await Task.sleep(for: configuration.timeouts.poll)
            }
        }
    }

    /// Stops etcd, and kills it after `grace`, or at once if `grace` is zero. A leader hands over its leadership first.
    public func stop(grace: Duration = .seconds(5)) async {
        upkeep?.cancel()
        guard case .running(let child, let supervisor) = state else {
            state = .stopped
            connection.close()
            eventContinuation.finish()
            return
        }
        state = .stopped
        connection.close()
        if let child { await shutDown(child, grace: grace) }
        supervisor?.cancel()
        await supervisor?.value
        eventContinuation.finish()
    }

    /// Restarts etcd if its file of trusted authorities has changed, because it reads that file only when it starts.
    ///
    /// Requests wait meanwhile. A leader hands over its role first.
    ///
    /// - Throws: like `waitUntilReady`.
    public func reloadAuthorities(within limit: Duration) async throws {
        guard case .running(let child?, _) = state, authorities != trustedAuthorities else { return }
        let isAlone = (try? await EtcdMembers(connection).members(within: configuration.timeouts.election))?.count == 1
        await handOverLeadership()
        replaced = child.id
        // A killed member could forget that the removal of its only peer was committed, and would wait for that peer's vote forever.
        // After its log is closed, etcd only waits for the connections of its peers.
        await shutDown(child, grace: configuration.timeouts.connection) { !Self.hasOpenLog(child) }
        if isAlone { startElection() }
        try await waitUntilReady(within: limit)
    }

    /// Asks etcd to exit, and kills it after `grace` or as soon as `isDone` returns true.
    private func shutDown(_ child: ChildProcess, grace: Duration, isDone: @escaping @Sendable () -> Bool = { false }) async {
        child.send(signal: grace > .zero ? SIGTERM : SIGKILL)
        let (poll, deadline) = (configuration.timeouts.poll, ContinuousClock.now + grace)
        let killer = Task { [connection] in
            while .now < deadline, !isDone() {
                // etcd waits for all watches, and they come back as long as it listens.
                connection.interrupt()
                try await Task.sleep(for: poll)
            }
            child.send(signal: SIGKILL)
        }
        _ = await child.waitForExit()
        killer.cancel()
    }

    /// Returns false once etcd has closed its write-ahead log. That saves its commit index, which otherwise waits for the next entry.
    private static func hasOpenLog(_ child: ChildProcess) -> Bool {
        let folder = "/proc/\(child.id)/fd"
        guard let descriptors = try? FileManager.default.contentsOfDirectory(atPath: folder) else { return true }
        return descriptors.contains {
            (try? FileManager.default.destinationOfSymbolicLink(atPath: "\(folder)/\($0)"))?.hasSuffix(".wal") == true
        }
    }

    /// Restarts a new member that has received the cluster's data, but does not become ready.
    ///
    /// A new member registers with the cluster and waits until its own log contains the answer. If the leader sends a snapshot instead of
    /// its log, as in every swarm with many changes, the registration is part of that snapshot. etcd repeats it only after 7 s.
    private func repeatLostRegistration() async throws {
        let snapshots = "\(configuration.dataDirectory)/member/snap"
        while !wasReady, case .running(let child, _) = state {
            let files = (try? FileManager.default.contentsOfDirectory(atPath: snapshots)) ?? []
            guard let child, files.contains(where: { $0.hasSuffix(".snap") }) else {
                try await Task.sleep(for: configuration.timeouts.poll * 2)
                continue
            }
            // Long enough for a registration that was not lost.
            try await Task.sleep(for: configuration.timeouts.heartbeat * 3)
            guard !wasReady, processID == child.id else { return }
            replaced = child.id
            child.send(signal: SIGKILL)
            return
        }
    }

    private func startElection() {
        awaitsElection = true
        Task(executorPreference: Task.executor) { try await self.holdFirstElection() }
    }

    private func holdFirstElection() async throws {
        let election = FirstElection(socket: configuration.peerSocket, group: group)
        while awaitsElection, case .running = state {
            do {
                try await election.begin()
                // etcd ignores the message until it has applied its initial configuration.
                try await Task.sleep(for: max(configuration.timeouts.poll, .milliseconds(50)))
            } catch {
                try await Task.sleep(for: configuration.timeouts.poll)
            }
        }
    }

    private var trustedAuthorities: Data? { FileManager.default.contents(atPath: configuration.peerIdentity.authority) }

    private func handOverLeadership() async {
        let members = EtcdMembers(connection)
        let limit = configuration.timeouts.election
        guard let status = try? await members.status(), status.isLeader, let all = try? await members.members(within: limit)
        else { return }
        for member in all where member.id != status.memberID && !member.isLearner {
            if (try? await members.moveLeader(to: member.id, within: limit)) != nil { return }
        }
    }

    private func spawn() async throws -> ChildProcess {
        log.reset()
        authorities = trustedAuthorities
        // A killed etcd leaves its sockets behind, and does not start if the files exist.
        for socket in [configuration.socket, configuration.peerSocket] { unlink(socket) }
        let arguments = configuration.arguments(flags, forcing: !wasReady, verbose: logger.logLevel <= .debug)
        // The umask keeps etcd's socket and data private.
        var command = Command("/bin/sh", ["-c", #"umask 077 && exec "$@""#, "sh"] + arguments)
        command.inheritsEnvironment = false
        command.environment = EtcdConfiguration.environment
        command.directory = URL(filePath: configuration.socketDirectory)
        return try await ChildProcess.start(command) { [log] in log.record($0) }
    }

    private func supervise(_ first: ChildProcess) async {
        var child = first
        var delay = Duration.milliseconds(50)
        while true {
            let began = ContinuousClock.now
            let watcher = Task { await announceReadiness() }
            let status = await child.waitForExit()
            watcher.cancel()
            guard case .running(_, let supervisor) = state else { return }
            if log.reportsRemoval || wasReady && log.reportsLostMembership {
                logger.notice("another manager removed this node from the store")
                state = .running(nil, supervisor: supervisor)
                eventContinuation.yield(.removed)
                return
            }
            let wasReplaced = child.id == replaced
            if wasReplaced {
                delay = .milliseconds(1)
            } else if log.lastError?.contains(Self.noSpace) == true, reserve.release() {
                logger.warning("the disk of the swarm's store is full, using its reserve: free some space")
                delay = .milliseconds(1)
            } else if log.reportsUnknownFlag, let next = flags.next {
                flags = next
                delay = .milliseconds(1)
            } else {
                // Restarts at once if etcd had been running for a while, otherwise with increasing delay.
                delay = ContinuousClock.now - began > .seconds(10) ? .milliseconds(50) : min(delay * 2, .seconds(5))
                let reason = "exit status \(status)" + (log.lastError.map { ": \($0)" } ?? "")
                logger.warning("etcd exited unexpectedly, restarting: \(reason)")
                crash = reason
                eventContinuation.yield(.died(reason))
            }
            while true {
                try? await Task.sleep(for: delay)
                guard case .running = state else { return }
                do {
                    child = try await spawn()
                    break
                } catch {
                    logger.error("cannot restart etcd: \(error)")
                    delay = min(delay * 2, .seconds(5))
                }
            }
            guard case .running = state else {
                child.send(signal: SIGKILL)
                _ = await child.waitForExit()
                return
            }
            state = .running(child, supervisor: supervisor)
            // While etcd replays its log, it can take itself for the only member, and would then depose the leader.
            // `reloadAuthorities` knows the real number of members.
            if wasReady, !wasReplaced, !awaitsElection { startElection() }
        }
    }

    private func announceReadiness() async {
        do {
            try await waitUntilReady(within: .seconds(24 * 3600))
            eventContinuation.yield(.ready)
        } catch {
            // etcd exited or was stopped; `supervise` and `stop` report that.
        }
    }
}
