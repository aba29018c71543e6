import Foundation
import IPAddresses
import Logging
import MachineModel
import NIOPosix
import NameService
import Synchronization

/// The process that accompanies a ``ClosedNetwork``: it is the machines' name server, and restores rules that were removed.
///
/// Without it, the network stays closed, and names have no answer.
final class NetworkGuard: NameSource {
    private struct State {
        var rules: NetworkRules?
        var read = ContinuousClock.now
        /// The refused names that are not in the file yet.
        var refused: [String: Date] = [:]
    }

    /// The line that the guard prints when it answers.
    static let greeting = "Guarding the network"

    /// Machines are added while the guard runs, so it reads their names again after this time.
    private static let freshness = Duration.milliseconds(100)
    static let interval = Duration.milliseconds(500)
    private static let newNamesPerInterval = 50

    private let network: ClosedNetwork
    private let log: Log
    private let state = Mutex(State())

    init(_ network: ClosedNetwork, log: @escaping Log) {
        self.network = network
        self.log = log
    }

    /// Returns when the network is open, or has gone.
    ///
    /// - Throws: `MachineError.failed` if another program has the port.
    func run() async throws {
        guard let gateway = try network.rules().flatMap({ IPv4Address($0.site.gateway) }) else {
            throw MachineError.failed("the network \"\(network.name)\" is not closed, or not running")
        }
        let silent = Logger(label: "guard") { _ in SwiftLogNoOpLogHandler() }
        let server = NameServer(
            on: MultiThreadedEventLoopGroup.singleton.any(), port: NetworkRules.namePort, source: self, logger: silent)
        await server.listen(on: [gateway])
        if let failure = await server.failures[gateway] {
            throw MachineError.failed("cannot listen on port \(NetworkRules.namePort) of \(gateway): \(failure)")
        }
        log(Self.greeting)
        var lastProblem = ""
        while try network.rules() != nil {
            do { try await keepWatch() } catch {
                if "\(error)" != lastProblem { log("\(error)") }
                lastProblem = "\(error)"
            }
            try await Task.sleep(for: Self.interval)
        }
    }

    private func keepWatch() async throws {
        if try await network.repair() { log("Loaded the rules again") }
        let names = state.withLock { state in
            defer { state.refused = [:] }
            return state.refused
        }
        if !names.isEmpty { try network.refusedNames.add(names) }
    }

    func answer(_ question: Question, from client: IPv4Address) -> NameAnswer {
        state.withLock { state in
            if state.rules == nil || .now - state.read > Self.freshness {
                state.rules = try? network.rules()
                state.read = .now
            }
            guard let rules = state.rules else { return .refused }
            let answer = NetworkNames(rules: rules).answer(question, from: client)
            // Reports show these names, and offer them as options. Names like `_http._tcp.HOST` are not hosts.
            if answer == .noSuchName, question.type != .ptr, state.refused.count < Self.newNamesPerInterval,
                let name = question.name.key, !name.hasPrefix("_"),
                (try? Allowance("\(name):1")) == .port(host: name, number: 1)
            {
                state.refused[name] = Date()
            }
            return answer
        }
    }
}
