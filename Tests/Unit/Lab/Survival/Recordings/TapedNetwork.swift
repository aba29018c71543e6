import LabCore
import Synchronization

@testable import LabSurvival

/// A network whose connections and requests go through the deck of the present deployment.
final class TapedNetwork: ProbeNetwork {
    private struct Route {
        let deck: any Deck
        /// The names of machines, by their addresses.
        let names: [String: String]
    }

    private let route = Mutex<Route?>(nil)

    /// Returns a lab whose machines use a deck, as this network does from now on.
    func attach(_ deck: any Deck, to lab: Workspace) async throws -> Workspace {
        let names = Dictionary(uniqueKeysWithValues: try await lab.endpoints().map { ($0.address, $0.name) })
        route.withLock { $0 = Route(deck: deck, names: names) }
        let fleet = TapedFleet(fleet: lab.fleet, deck: deck).composed
        return Workspace(topology: lab.topology, file: lab.file, source: lab.source, fleet: fleet, store: lab.store)
    }

    func connect(to address: String, for probe: Probe, timeout: Duration) async throws(ProbeConnection.Failure) -> any ProbeClient
    {
        guard let route = route.withLock({ $0 }) else { throw .refused }
        let place = "\(route.names[address] ?? address): \(probe.url(masking: .init()))"
        var connection: (any ProbeClient)?
        _ = try await route.deck.ask("\(place) connect") {
            connection = try await HostNetwork().connect(to: address, for: probe, timeout: timeout)
            return true
        }
        return TapedClient(place: place, deck: route.deck, connection: connection)
    }
}

private final class TapedClient: ProbeClient {
    private struct Response: Codable {
        let status: Int
        let location: String?
        let keepsConnection: Bool
    }

    private let place: String
    private let deck: any Deck
    /// Nil while a tape plays.
    private let connection: (any ProbeClient)?
    private let isUsed = Atomic(false)

    init(place: String, deck: any Deck, connection: (any ProbeClient)?) {
        self.place = place
        self.deck = deck
        self.connection = connection
    }

    func request(keepsAlive: Bool, pause: Duration) async throws(ProbeConnection.Failure) -> ProbeConnection.Response {
        let kind = isUsed.exchange(true, ordering: .relaxed) ? "further" : keepsAlive ? "kept" : pause > .zero ? "slow" : "single"
        let response = try await deck.ask("\(place) \(kind) request") {
            guard let real = try await connection?.request(keepsAlive: keepsAlive, pause: pause) else {
                throw CancellationError()
            }
            return Response(status: real.status, location: real.location, keepsConnection: real.keepsConnection)
        }
        return ProbeConnection.Response(
            status: response.status, location: response.location, keepsConnection: response.keepsConnection)
    }

    func checkOpen() async throws(ProbeConnection.Failure) {
        _ = try await deck.ask("\(place) stays open") {
            try await connection?.checkOpen()
            return true
        }
    }

    func close() { connection?.close() }
}

extension Deck {
    /// Makes a call whose errors are those of a connection.
    fileprivate func ask<Value: Codable>(_ key: String, live: () async throws -> Value) async throws(ProbeConnection.Failure)
        -> Value
    {
        do { return try await call(key, isAction: false, live: live) } catch {
            let all: [ProbeConnection.Failure] = [.refused, .timedOut, .closed, .foreignProtocol]
            throw all.first { $0.description == "\(error)" } ?? .closed
        }
    }
}
