import Basics
import LabCore
import LabFile
import MachineHost

/// The facts that a first deployment shows: which services keep running, how they can be asked, and where they keep data.
struct Survey: Sendable {
    struct DataMount: Sendable, Equatable {
        let path: String
        /// True for a volume without a name, which each new task gets anew.
        let isAnonymous: Bool
        /// True if the service writes there by itself.
        var isWritten = false
        /// True if it has a database of SQLite, which is not made for replicas.
        var hasSQLite = false
    }

    /// A database that acknowledges writes.
    struct Store: Sendable, Equatable {
        let service: String
        let fullName: String
        let kind: Database
        let port: Int
        /// The setting with which it acknowledges a write before it is synced.
        var lateSync: String?
    }

    /// The services that keep running.
    var services: [ServiceOutline]
    var probes: [Probe] = []
    var blindSpots: [ProbeSearch.BlindSpot] = []
    /// The ports at which services answer inside their networks, by their names.
    var insidePorts: [String: Int] = [:]
    /// For the services that listen inside their networks, true if all their ports speak HTTP.
    var isWebServer: [String: Bool] = [:]
    /// By the names of services.
    var servers: [String: ObservedServer] = [:]
    var stores: [Store] = []
    /// The reasons why databases take no writes, by the names of services.
    var unwritable: [String: String] = [:]
    /// The IDs of images, by the names of services.
    var images: [String: String] = [:]
    /// By the names of services.
    var data: [String: [DataMount]] = [:]
    /// The services with a writable volume, even one of their image that is still empty.
    var withVolumes: Set<String> = []
    /// The services whose tasks have written files outside of their mounts.
    var withOwnFiles: Set<String> = []
    /// The services with a health check, in the file or in their image.
    var checked: Set<String> = []
    /// The other services without which a health check fails, by the names of services.
    var checkNeeds: [String: Set<String>] = [:]
    /// Commands that ask a service's port from within its container, by the names of services.
    var checkCommands: [String: String] = [:]
    /// The time for which the slowest server ran before it answered, at least five seconds.
    var startTime = Duration.seconds(5)
    var isEmulated = false
    var engineVersion = ""
    var notes: [String] = []
    var chosenRequestTimeout: Duration?
    /// The values to mask in all text from services, tasks and commands, as soon as it is captured.
    var secrets = Secrets()

    /// The time after which a request has failed. An emulated machine that starts a task answers after seconds.
    var requestTimeout: Duration { chosenRequestTimeout ?? .seconds(isEmulated ? 10 : 2) }
    /// The time between two samples of the swarm.
    var pollInterval: Duration { isEmulated ? .seconds(2) : .milliseconds(700) }
    /// The time after which a service that runs has to answer.
    var patience: Duration { startTime * 3 + requestTimeout * 15 }

    /// Returns true if a probe fails while the service is away.
    func isProbed(_ service: String) -> Bool { probes.contains { $0.concerns(service) } }

    /// Returns the services whose absence makes a probe fail, at once or through a health check.
    func services(behind probe: Probe) -> Set<String> {
        let direct = probe.needs.union([probe.service])
        return direct.union(direct.flatMap { checkNeeds[$0] ?? [] })
    }

    /// Returns true if anything shows whether the service answers.
    func isAsked(_ service: String) -> Bool { isProbed(service) || insidePorts[service] != nil || store(service) != nil }

    func store(_ service: String) -> Store? { stores.first { $0.service == service } }

    /// Adds a read-only database. Nothing checks its data unless it is a replica of one that takes writes.
    mutating func add(readOnly store: Store, isReplica: Bool) {
        guard isReplica else {
            return unwritable[store.service] = "it is read-only, and gets no copy of the writes to another service"
        }
        notes.append("\(store.service) is a read-only replica, so it gets no writes")
        // A replica of Redis fetches all data when it starts.
        if store.kind == .redis { data[store.service]?.removeAll(where: \.isAnonymous) }
    }

    /// Returns true if the service itself has answered requests, and all of them with HTTP. A page that only needs it does not count.
    func speaksOnlyHTTP(_ service: ServiceOutline) -> Bool {
        let isRouted = TraefikRoute(labels: service.labels) != nil
        let own = probes.filter { $0.port.owner == service.fullName || isRouted && $0.service == service.name }
        return (isWebServer[service.name] ?? !own.isEmpty) && own.allSatisfy { $0.scheme != .tcp }
    }
}

extension Survey {
    /// Returns the probes with the ports that the swarm has chosen in another deployment.
    func probes(in sample: SwarmState) -> [Probe] {
        let ports = ProbeSearch.ports(of: sample.services)
        return probes.map { probe in
            var probe = probe
            if probe.port.isDynamic {
                probe.port =
                    ports.first { $0.isDynamic && $0.owner == probe.port.owner && $0.target == probe.port.target } ?? probe.port
            }
            return probe
        }
    }

    /// Returns the probes that another release answers. It may lack a port or a page.
    func answering(_ probes: [Probe], in sample: SwarmState, at addresses: [String]) async throws -> [Probe] {
        let (published, deadline) = (ProbeSearch.ports(of: sample.services).map(\.number), Instant.now + patience)
        return try await mapConcurrently(probes.filter { published.contains($0.port.number) }) {
            try await $0.succeeds(addresses, timeout: requestTimeout, until: deadline) ? $0 : nil
        }.compactMap(\.self)
    }
}
