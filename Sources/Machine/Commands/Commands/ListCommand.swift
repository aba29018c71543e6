import Basics
import MachineCore
import MachineModel

/// `ls`: queries all machines concurrently, each with a timeout.
enum ListCommand {
    static let verb = Verb(
        "ls", usage: "List machines",
        flags: [
            .bool("quiet, q", usage: "Print names only"),
            .strings("filter", usage: "Filter by KEY=VALUE; keys are driver, label, name, state, swarm"),
            .int("timeout, t", default: 10, usage: "Timeout in seconds, default to 10s"),
            .string("format, f", usage: "Format with a Go template, or `json`"),
        ], run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let flags = session.invocation.flags
        let filter = try ListingFilter(flags.strings("filter"))
        let format = try ListingFormat(flags.string("format"))
        let timeout = Duration.seconds(max(1, flags.int("timeout")))
        let quiet = flags.bool("quiet")
        let dockerHost = session.environment["DOCKER_HOST"]
        await session.machines.recover(log: Terminal.error)

        let machines = session.machines.all()
        let masters = Self.swarmMasters(machines.compactMap { try? $0.machine.get().configuration })
        let listings = await mapConcurrently(machines) { name, loaded -> MachineListing? in
            switch loaded {
            case .failure(let error):
                return quiet || !filter.isEmpty ? nil : .unreadable(name: name, error: "\(error)")
            case .success(let machine):
                return await row(
                    for: machine, filter: filter, master: masters[machine.configuration.options.swarm.discovery] ?? "",
                    dockerHost: dockerHost, timeout: timeout, quiet: quiet)
            }
        }
        let rows = listings.compactMap(\.self)
        if quiet {
            for row in rows.sorted(by: { NaturalOrder.precedes($0.name, $1.name) }) { Terminal.out(row.name) }
        } else {
            Terminal.raw(try format.render(rows))
        }
        return 0
    }

    /// Returns the names of the classic Swarms' masters, by discovery URL.
    private static func swarmMasters(_ configurations: [HostConfiguration]) -> [String: String] {
        let masters = configurations.filter(\.options.swarm.isMaster).map { ($0.options.swarm.discovery, $0.name) }
        return Dictionary(masters) { first, _ in first }
    }

    /// Returns the row of one machine, or nil if the filter excludes it.
    ///
    /// - Parameter master: name of the machine's classic Swarm master; empty if there is none.
    private static func row(
        for machine: Machine, filter: ListingFilter, master: String, dockerHost: String?, timeout: Duration, quiet: Bool
    ) async -> MachineListing? {
        let clock = SuspendingClock()
        let start = clock.now
        let driver = machine.configuration.driverName
        let labels = machine.configuration.options.engine.labels

        let found = await within(timeout) { await status(of: machine, queriesEngine: !quiet, timeout: timeout) }
        // Parts of a machine that another process removes may be missing.
        let isLeaving = (found?.state != MachineState.running.rawValue || found?.error != nil) && machine.isBeingRemoved
        guard !isLeaving || machine.exists else { return nil }
        let answer = isLeaving ? Status(state: MachineState.stopping.rawValue) : found
        guard
            filter.matches(
                name: machine.name, driverName: driver, labels: labels, swarm: master, state: { answer?.state ?? "Timeout" })
        else { return nil }
        guard let answer else { return .timedOut(name: machine.name, driverName: driver, after: clock.now - start) }
        var row = MachineListing(
            name: machine.name, driverName: driver, state: answer.state, url: answer.url, dockerVersion: answer.version,
            error: answer.error, engineLabels: labels, dockerHost: dockerHost, responseTime: clock.now - start)
        if !machine.hasEngine { row.dockerVersion = "None" }
        row.setSwarm(machine.configuration.options.swarm, master: master, dockerHost: dockerHost)
        return row
    }

    private struct Status: Sendable {
        var state = ""
        var url = ""
        var version: String?
        var error: String?
    }

    private static func status(of machine: Machine, queriesEngine: Bool, timeout: Duration) async -> Status {
        var status = Status()
        do { status.state = try await machine.state().rawValue } catch {
            return Status(state: MachineState.error.rawValue, error: "\(error)")
        }
        guard status.state == MachineState.running.rawValue else {
            status.error = machine.notice
            return status
        }
        status.error = SharedFolders(machine).problem
        guard machine.hasEngine else { return status }
        do {
            status.url = try await machine.url()
            if queriesEngine { status.version = try await machine.engineVersion(timeout: timeout) }
        } catch { status.error = "Unable to query docker version: \(error)" }
        return status
    }

    /// Returns the result, or nil after the timeout. Calls into libvirt cannot be cancelled, so they continue in the background.
    private static func within<Result: Sendable>(
        _ timeout: Duration, _ body: @escaping @Sendable () async -> Result
    ) async -> Result? {
        let (stream, continuation) = AsyncStream.makeStream(of: Result?.self)
        let work = Task { continuation.yield(await body()) }
        let clock = Task {
            try await Task.sleep(for: timeout)
            continuation.yield(nil)
        }
        defer {
            work.cancel()
            clock.cancel()
        }
        for await first in stream { return first }
        return nil
    }
}
