import DockerAPI
import Foundation
import LabCore
import LabFile
import Processes

/// The facts that a first deployment shows: which services keep running, how they can be asked, and where they keep data.
struct Survey: Sendable {
    struct DataMount: Sendable, Equatable {
        let path: String
        /// True for a volume without a name, which each new task gets anew.
        let isAnonymous: Bool
    }

    /// The services that keep running.
    var services: [ServiceOutline]
    var probes: [Probe] = []
    var blindSpots: [ProbeSearch.BlindSpot] = []
    /// By the names of services.
    var data: [String: [DataMount]] = [:]
    /// The services with a writable volume, even one of their image that is still empty.
    var withVolumes: Set<String> = []
    /// The services with a health check, in the file or in their image.
    var checked: Set<String> = []
    /// Commands that ask a service's port from within its container, by the names of services.
    var checkCommands: [String: String] = [:]
    /// The time for which the slowest server ran before it answered, at least five seconds.
    var startTime = Duration.seconds(5)
    var isEmulated = false
    var engineVersion = ""
    var notes: [String] = []

    /// The time after which a request has failed. An emulated machine that starts a task answers after seconds.
    var requestTimeout: Duration { isEmulated ? .seconds(10) : .seconds(2) }

    func isProbed(_ service: String) -> Bool { probes.contains { $0.service == service } }

    /// Returns true if the service itself has answered requests, and all of them with HTTP. A page that only needs it does not count.
    func speaksOnlyHTTP(_ service: ServiceOutline) -> Bool {
        let isRouted = TraefikRoute(labels: service.labels) != nil
        let own = probes.filter { $0.port.owner == service.fullName || isRouted && $0.service == service.name }
        return !own.isEmpty && own.allSatisfy { $0.scheme != .tcp }
    }
}

extension Survey {
    /// Examines a stack whose services run.
    ///
    /// - Parameter timeout: for the services to start.
    init(of lab: Workspace, services: [ServiceOutline], status: StackStatus, wishes: [ProbeWish], timeout: Duration) async throws
    {
        let lasting = Set(status.services.filter { !$0.hasFinished && $0.running > 0 }.map(\.name))
        self.init(services: services.filter { !$0.isJob && lasting.contains($0.fullName) })
        notes = services.filter { $0.isJob || !lasting.contains($0.fullName) }.map {
            "\($0.name) does not keep running, so it has no trials"
        }
        let nodes = try await lab.endpoints()
        let sample = try await SwarmSample(from: lab.fleet.swarm(of: nodes[0].name))
        engineVersion = sample.nodes.first?.description.engine?.version ?? ""
        isEmulated =
            try await !lab.topology.isLight ? lab.output(of: "systemd-detect-virt || :", on: nodes[0].name) == ["qemu"] : false

        lab.events(.note("Looking for probes"))
        let search = ProbeSearch(
            services: self.services, ports: ProbeSearch.ports(of: sample.services), addresses: nodes.map(\.address),
            timeout: requestTimeout,
            startTime: min(timeout, .seconds(60)))
        let found = try await search.run(wishes: wishes)
        (probes, blindSpots, startTime) = (found.probes, found.blindSpots, startTime + found.delay)
        notes += probes.filter { probe in self.services.contains { $0.fullName == probe.port.owner && !$0.has("ports") } }.map {
            "The stack has no Traefik, so the probe asks port \($0.port.target) of \($0.service) directly; add the proxy's file to include it"
        }
        try await calibrate(through: nodes)
        for service in self.services { try await examine(service, in: sample, of: lab) }
    }

    /// Sends the requests of a trial while nothing happens, so that they are not the cause of what a trial shows.
    private mutating func calibrate(through nodes: [(name: String, address: String)]) async throws {
        for isFinal in [false, true] where !probes.isEmpty {
            let traffic = Traffic(probes, nodes: nodes, timeout: requestTimeout)
            try await traffic.during { try await Task.sleep(for: Traffic.slowness + .seconds(1)) }
            let failures = Dictionary(grouping: traffic.requests.filter { $0.failure != nil }, by: \.probe)
            for (index, own) in failures.sorted(by: { $0.key < $1.key }) {
                let (subject, reason) = ("\(probes[index].service) at \(probes[index].url)", own[0].failure ?? "")
                guard isFinal || probes[index].scheme != .tcp else { continue }
                probes[index].holdsConnections = false
                notes.append(
                    isFinal
                        ? "\(subject) fails some requests even while nothing happens (\(reason)); the trials count these, too"
                        : "\(subject) fails with kept or slow connections (\(reason)), so it only gets short ones")
            }
            if failures.isEmpty { return }
        }
    }

    private mutating func examine(_ service: ServiceOutline, in sample: SwarmSample, of lab: Workspace) async throws {
        guard let task = sample.running(service.fullName).first, let node = sample.node(of: task),
            let container = task.status.container?.id
        else { return }
        let mounts = ShellScript(PackageResources.find_data_sh).text(with: [container] + service.writablePaths)
        let found = try await lab.output(of: mounts, on: node)
        if !found.isEmpty { withVolumes.insert(service.name) }
        data[service.name] = found.prefix(20).compactMap { line in
            line.wholeMatch(of: #/(named|anonymous) (\/.{0,500})/#).map {
                DataMount(path: String($0.2), isAnonymous: $0.1 == "anonymous")
            }
        }.sorted { $0.path < $1.path }
        let commands = checks(for: service)
        let lines = try await lab.output(
            of: ShellScript(PackageResources.find_check_sh).text(with: [container] + commands), on: node)
        if lines.first == "yes" { checked.insert(service.name) }
        checkCommands[service.name] = commands.first { $0 == lines.last }
    }

    /// Returns health checks with the programs that images usually have.
    private func checks(for service: ServiceOutline) -> [String] {
        let direct = probes.first { $0.service == service.name && $0.port.owner == service.fullName }
        guard let port = direct?.port.target ?? TraefikRoute(labels: service.labels)?.port else { return [] }
        let url = ShellWord.quote("http://127.0.0.1:\(port)\(direct?.path ?? "/")")
        let requests = ["wget -q -T 5 -O /dev/null \(url)", "curl -fsS -m 5 -o /dev/null \(url)"]
        return (direct?.scheme ?? .http == .http ? requests : []) + [
            "nc -z 127.0.0.1 \(port)", "bash -c ': </dev/tcp/127.0.0.1/\(port)'",
            "python3 -c 'import socket; socket.create_connection((\"127.0.0.1\", \(port)))'",
        ]
    }
}

extension Workspace {
    /// Returns the running machines, at whose addresses clients reach the published ports.
    func endpoints() async throws -> [(name: String, address: String)] {
        let all = try await machines().compactMap { machine in machine.address.map { (name: machine.name, address: $0) } }
        guard !all.isEmpty else { throw LabError("no machine of the swarm runs") }
        return all
    }
}
