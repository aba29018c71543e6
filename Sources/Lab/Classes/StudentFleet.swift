import Foundation
import LabCore
import LabFile
import MachineCore
import Synchronization

/// The machines of a student, whose programs may print without end. The labs of all students share the memory of one process.
struct StudentFleet: Fleet {
    let fleet: any Fleet
    /// The most bytes that a command may print.
    var limit = 8 << 20

    func run(
        _ command: String, on name: String, input: Data?, timeout: Duration, output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await bounded(output) { try await fleet.run(command, on: name, input: input, timeout: timeout, output: $0) }
    }

    func runOnHost(
        _ command: String, directory: URL, environment: [String: String], input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await bounded(output) {
            try await fleet.runOnHost(
                command, directory: directory, environment: environment, input: input, timeout: timeout, output: $0)
        }
    }

    /// Ends a command that prints too much.
    private func bounded(
        _ output: @escaping OutputHandler, _ body: @escaping @Sendable (@escaping OutputHandler) async throws -> CommandResult
    ) async throws -> CommandResult {
        let (rest, tooMuch) = (Counter(limit), LabError("the command printed more than \(limit) bytes"))
        let (excess, end) = AsyncStream<Void>.makeStream()
        return try await withThrowingTaskGroup(of: CommandResult.self) { group in
            group.addTask {
                try await body { stream, data in
                    if rest.subtract(data.count) { output(stream, data) } else { end.yield() }
                }
            }
            group.addTask {
                for await _ in excess { throw tooMuch }
                throw CancellationError()
            }
            defer { group.cancelAll() }
            guard let result = try await group.next(), rest.subtract(0) else { throw tooMuch }
            return result
        }
    }

    private final class Counter: Sendable {
        private let rest: Mutex<Int>
        init(_ count: Int) { rest = Mutex(count) }

        /// - Returns: false when nothing remains.
        func subtract(_ count: Int) -> Bool {
            rest.withLock {
                $0 -= count
                return $0 >= 0
            }
        }
    }

    // MARK: Unchanged

    func machines() async throws -> [FleetMachine] { try await fleet.machines() }
    func check(_ orchestrator: Orchestrator) throws { try fleet.check(orchestrator) }
    func shouldBeLight() async -> Bool { await fleet.shouldBeLight() }
    func create(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        try await fleet.create(request, log: log)
    }
    func withOtherSwarmd(among names: [String]) async -> [String] { await fleet.withOtherSwarmd(among: names) }
    func updateSwarmd(_ name: String) async throws { try await fleet.updateSwarmd(name) }
    func start(_ name: String) async throws { try await fleet.start(name) }
    func stop(_ name: String) async throws { try await fleet.stop(name) }
    func kill(_ name: String) async throws { try await fleet.kill(name) }
    func remove(_ name: String) async throws { try await fleet.remove(name) }
    func suspend(_ names: [String]) async throws { try await fleet.suspend(names) }
    func resume(_ names: [String]) async throws { try await fleet.resume(names) }
    func checkpoint(_ checkpoint: String, of machines: [String]) async throws {
        try await fleet.checkpoint(checkpoint, of: machines)
    }
    func rewind(to checkpoint: String, of machines: [String], unresponsive: [String]) async throws {
        try await fleet.rewind(to: checkpoint, of: machines, unresponsive: unresponsive)
    }
    func removeCheckpoint(_ checkpoint: String, of machines: [String]) async throws {
        try await fleet.removeCheckpoint(checkpoint, of: machines)
    }
    func hostEnvironment(with variables: [String: String]) -> [String: String] { fleet.hostEnvironment(with: variables) }
    func standInNotice(for order: ImageOrder) async -> String? { await fleet.standInNotice(for: order) }
    func loadImages(_ archive: URL) async throws -> [LoadedImage] { try await fleet.loadImages(archive) }
    func directAddresses() async -> [String] { await fleet.directAddresses() }
    func environment(of name: String) async throws -> [String: String] { try await fleet.environment(of: name) }
    var dockerConfiguration: URL? { fleet.dockerConfiguration }
    func sshConfiguration(of name: String) async throws -> String { try await fleet.sshConfiguration(of: name) }
    func shell(on name: String, asRoot: Bool) async throws -> Int32 { try await fleet.shell(on: name, asRoot: asRoot) }
    func swarm(of name: String) async throws -> any SwarmClient { try await fleet.swarm(of: name) }
}
