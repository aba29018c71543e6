import Basics
import Foundation
import MachineModel
import Synchronization

/// `create`: creates one or more machines, several at a time.
enum CreateCommand {
    static func verb(program: String) -> Verb {
        Verb(
            "create", usage: "Create one or more machines",
            description:
                "Run '\(program) create --driver name --help' to include the create flags for that driver in the help text.",
            argumentsUsage: "name...", flags: CreateFlags.shared, run: run)
    }

    static func run(_ session: Session) async throws -> Int32 {
        let options = try CreateOptions(session.invocation, hostCPUs: ProcessInfo.processInfo.processorCount)
        for warning in options.warnings { Terminal.out(warning) }
        let requests = await suitingKernel(options.requests, session)
        try await session.machines.checkFree(requests.map(\.name), driverName: requests.first?.driverName ?? "")
        let failures = await Progress.show { log in await create(requests, parallel: options.parallel, session, log: log) }
        try Task.checkCancellation()
        guard let first = failures.first else { return 0 }
        if requests.count == 1 { throw first.error }
        for failure in failures { Terminal.error("(\(failure.name)) \(failure.error)") }
        let allChecks = failures.allSatisfy {
            if case MachineError.preCreateCheck = $0.error { true } else { false }
        }
        return allChecks ? 3 : 1
    }

    /// Creates machines side by side. After a failure no further one begins, but those that have begun are completed.
    private static func create(
        _ requests: [CreateRequest], parallel: Int, _ session: Session, log: @escaping Log
    ) async -> [(name: String, error: any Error)] {
        let failures = Mutex<[(name: String, error: any Error)]>([])
        await mapConcurrently(requests, limit: parallel) { request in
            guard failures.withLock({ $0.isEmpty }) else { return }
            do {
                try await session.machines.create(request) { line in
                    // The output of concurrent creations is prefixed with the machine's name.
                    let isPrefixed = line.hasPrefix("(\(request.name)) ")
                    log(requests.count > 1 && !isPrefixed ? "(\(request.name)) \(line)" : line)
                }
                log(request.hasEngine ? hint(request.name, session) : "To log in, run: \(session.program) ssh \(request.name)")
            } catch {
                failures.withLock { $0.append((request.name, error)) }
            }
        }
        return failures.withLock { $0 }
    }

    /// Gives light machines Docker's Swarm mode if the user has named no orchestrator, and swarmd cannot work.
    private static func suitingKernel(_ requests: [CreateRequest], _ session: Session) async -> [CreateRequest] {
        guard let first = requests.first, first.isContainer, first.orchestrator == .swarmd,
            session.invocation.flags.source(of: "orchestrator") == .defaultValue,
            let obstacle = await session.machines.kernelSupport().obstacle(to: .swarmd)
        else { return requests }
        Terminal.out("Using Docker's Swarm mode, because \(obstacle).")
        return requests.map { request in
            var request = request
            request.orchestrator = .engine
            return request
        }
    }

    private static func hint(_ name: String, _ session: Session) -> String {
        "To see how to connect your Docker Client to the Docker Engine running on this virtual machine, run: "
            + "\(session.program) env \(name)"
    }
}
