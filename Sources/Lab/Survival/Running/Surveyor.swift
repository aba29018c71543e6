import DockerAPI
import Foundation
import LabCore
import LabFile
import MachineHost
import Processes

/// Examines the first deployment of a stack.
struct Surveyor {
    private let lab: Workspace
    private let options: SurvivalOptions
    private var survey: Survey
    private var readOnlyStores: [Survey.Store] = []

    /// - Parameter deployment: one in which all services run.
    init(of deployment: Deployment, services: [ServiceOutline], options: SurvivalOptions, secrets: Secrets) {
        lab = deployment.lab
        self.options = options
        let lasting = Set(deployment.status.services.filter { !$0.hasFinished && $0.running > 0 }.map(\.name))
        survey = Survey(services: services.filter { !$0.isJob && lasting.contains($0.fullName) })
        survey.notes = services.filter { $0.isJob || !lasting.contains($0.fullName) }.map {
            "\($0.name) does not keep running, so it has no trials"
        }
        survey.chosenRequestTimeout = options.requestTimeout
        survey.secrets = secrets
    }

    /// - Throws: ``LabError`` if a probe or a command of the user fails although nothing has happened.
    mutating func run() async throws -> Survey {
        let nodes = try await lab.endpoints()
        survey.engineVersion = try await lab.sample().nodes.first?.description.engine?.version ?? ""
        survey.isEmulated = try await lab.isEmulated()
        lab.events(.note("Looking for probes"))
        try await waitForServers()
        try await findProbes(through: nodes)
        for service in survey.services { try await examine(service) }
        for store in readOnlyStores { survey.add(readOnly: store, isReplica: try await isReplica(store)) }
        if !options.commands.isEmpty {
            lab.events(.note("Trying your commands while nothing happens"))
            try await UserWorkload(options, of: nil, in: lab, survey: survey).rehearse(within: survey.patience)
        }
        // This comes late, because a service may not recover from the absence of another one.
        let checked = try await ProbeDependencies(lab: lab, survey: survey, addresses: nodes.map(\.address)).check()
        survey.checkNeeds = checked.checkNeeds
        survey.probes = checked.probes
        survey.blindSpots += checked.blindSpots
        for service in survey.services { try await findCheck(of: service) }
        lab.events(.machineDone("probes", "\(survey.probes.count.counted("probe")), \(survey.stores.count.counted("database"))"))
        return survey
    }

    private var inside: InsideProbe { InsideProbe(lab: lab, timeout: survey.requestTimeout) }

    /// Waits until the servers of images with ports listen. A database may take as long as any start.
    private mutating func waitForServers() async throws {
        let start = Instant.now
        var (waiting, delay) = (survey.services.filter(\.runsOwnServer), Duration.zero)
        var isFirstRound = true
        while let first = waiting.first {
            if !isFirstRound { lab.events(.machine("probes", "waiting for \(first.name) to listen")) }
            let sample = try await lab.sample()
            for service in waiting {
                var scan: InsideProbe.Scan?
                if let container = sample.containers(of: service.fullName).first { scan = try? await inside.scan(container) }
                let isDatabase = Database.allCases.contains { scan?.exposed.contains($0.port) == true }
                let limit = isDatabase ? options.timeout : min(options.timeout, survey.requestTimeout * 30)
                if scan?.listeners.isEmpty == false, !isFirstRound { delay = start.elapsed }
                if scan?.exposed.isEmpty == true || scan?.listeners.isEmpty == false || .now > start + limit {
                    waiting.removeAll { $0.name == service.name }
                }
            }
            isFirstRound = false
            if !waiting.isEmpty { try await Time.sleep(for: survey.requestTimeout) }
        }
        survey.startTime += delay
    }

    private mutating func findProbes(through nodes: [(name: String, address: String)]) async throws {
        let (services, addresses) = (survey.services, nodes.map(\.address))
        let search = ProbeSearch(
            services: services, ports: ProbeSearch.ports(of: try await lab.sample().services), addresses: addresses,
            timeout: survey.requestTimeout, startTime: min(options.timeout, .seconds(60)), headers: options.headers,
            secrets: survey.secrets)
        let found = try await search.run(wishes: options.probes)
        survey.startTime += found.delay
        (survey.probes, survey.blindSpots) = (found.probes, found.blindSpots)
        survey.notes += survey.probes.filter { probe in services.contains { $0.fullName == probe.port.owner && !$0.has("ports") }
        }.map {
            "The stack has no Traefik, so the probe asks port \($0.port.target) of \($0.service) directly; add the proxy's file to include it"
        }
        try await calibrate(through: nodes)
    }

    /// Sends the requests of a trial while nothing happens, so that they are not the cause of what a trial shows.
    private mutating func calibrate(through nodes: [(name: String, address: String)]) async throws {
        for isFinal in [false, true] where !survey.probes.isEmpty {
            let traffic = Traffic(survey.probes, nodes: nodes, timeout: survey.requestTimeout)
            try await traffic.during {
                try await Time.sleep(for: Traffic.slowness + .seconds(1))
                try await traffic.waitForOpenRequests()
            }
            let failures = Dictionary(grouping: traffic.requests.filter { $0.failure != nil }, by: \.probe)
            for (index, own) in failures.sorted(by: { $0.key < $1.key }) {
                let probe = survey.probes[index]
                let subject = "\(probe.service) at \(probe.url(masking: survey.secrets))"
                let reason = own[0].failure ?? ""
                guard isFinal || probe.scheme != .tcp else { continue }
                survey.probes[index].holdsConnections = false
                survey.notes.append(
                    isFinal
                        ? "\(subject) fails some requests even while nothing happens (\(reason)); the trials count these, too"
                        : "\(subject) fails with kept or slow connections (\(reason)), so it only gets short ones")
            }
            if failures.isEmpty { return }
        }
    }

    // MARK: Services

    private mutating func examine(_ service: ServiceOutline) async throws {
        lab.events(.machine("probes", "examining \(service.name)"))
        guard let container = try await runningContainer(of: service) else {
            throw LabError("\(service.name) has stopped running before any trial: see why with lab try alone")
        }
        let scan = try await inside.scan(container)
        survey.images[service.name] = scan.image
        if scan.hasHealthCheck { survey.checked.insert(service.name) }
        let ports = try await inside.answering(Array(scan.ports.prefix(8)), of: container)
        survey.insidePorts[service.name] = ports.first
        let server =
            scan.listeners.first { Database(program: $0.program)?.port == $0.port }
            ?? scan.listeners.first { Database(program: $0.program) != nil }
        if !scan.listeners.isEmpty { survey.servers[service.name] = ObservedServer() }
        if let server, let kind = Database(program: server.program) {
            let store = Survey.Store(service: service.name, fullName: service.fullName, kind: kind, port: server.port)
            try await tryWriting(to: store, in: container)
            // MongoDB does not work in the folder of its data.
            let showsFolder = kind != .mongo && server.folder.count > 1
            survey.servers[service.name] = ObservedServer(database: kind, folder: showsFolder ? server.folder : nil)
            survey.isWebServer[service.name] = false
        } else if !ports.isEmpty {
            let web = try await inside.answering(ports, of: container, scheme: .http)
            survey.isWebServer[service.name] = web == scan.ports && !scan.hasUDPPort
        }
        try await findData(of: service, in: container)
    }

    private mutating func findCheck(of service: ServiceOutline) async throws {
        let commands = checks(for: service)
        guard survey.isProbed(service.name), !commands.isEmpty, let container = try await runningContainer(of: service) else {
            return
        }
        let lines = try await lab.output(
            of: ShellScript(PackageResources.find_check_sh).text(with: [container.id] + commands), on: container.node)
        survey.checkCommands[service.name] = commands.first { $0 == lines.last }
    }

    /// Waits for a service that is restarting.
    private func runningContainer(of service: ServiceOutline) async throws -> TaskContainer? {
        var polling = Polling(within: survey.patience + service.restartDelay, every: .seconds(1))
        repeat {
            if let container = try await lab.sample().containers(of: service.fullName).first { return container }
        } while try await polling.next()
        return nil
    }

    private mutating func tryWriting(to store: Survey.Store, in container: TaskContainer) async throws {
        let writer = DatabaseWriter(store, in: lab, survey: survey)
        writer.follow(container)
        let writing = Task { await writer.run() }
        defer { writing.cancel() }
        var polling = Polling(within: survey.requestTimeout * 15, every: .milliseconds(200))
        // All members of a new replica set of MongoDB are read-only until they have voted.
        while !writer.isAnswering, !writer.isReadOnly || store.kind == .mongo {
            guard try await polling.next() else { break }
        }
        if !writer.isAnswering, writer.isReadOnly { return readOnlyStores.append(store) }
        do {
            guard writer.isAnswering else { throw LabError(writer.log.lastFailure ?? "its client does not answer") }
            guard try await writer.count().lost == 0 else { throw LabError("it does not return what it has acknowledged") }
        } catch {
            try Task.checkCancellation()
            return survey.unwritable[store.service] = "\(error)"
        }
        var store = store
        do {
            let settings = try await writer.settings(of: container)
            store.lateSync = Database.lateSync(in: settings)
            if settings.contains("application's database") {
                survey.notes.append(
                    "\(store.service) has no known password of root, so the writer keeps its table in the application's database. "
                        + "If the application drops or refuses unknown tables, set MYSQL_ROOT_PASSWORD for this run")
            }
        } catch {
            try Task.checkCancellation()
            survey.notes.append("\(store.service) does not say when it syncs (\(error)), so try power failures with --repeat")
        }
        survey.stores.append(store)
    }

    /// Returns true if the writes to another service reach a read-only database.
    private func isReplica(_ store: Survey.Store) async throws -> Bool {
        guard survey.stores.contains(where: { $0.kind == store.kind }) else { return false }
        lab.events(.machine("probes", "looking for a copy of the writes in \(store.service)"))
        let reader = DatabaseWriter(store, in: lab, survey: survey)
        // A replica may restart until its primary is there.
        return try await poll(timeout: survey.patience, every: survey.requestTimeout) {
            guard let container = try await lab.sample().containers(of: store.fullName).first else { return nil }
            return try await reader.findsValue(in: container) ? true : nil
        }.result ?? false
    }

    private mutating func findData(of service: ServiceOutline, in container: TaskContainer) async throws {
        let script = ShellScript(PackageResources.find_data_sh).text(with: [container.id] + service.writablePaths)
        let lines = try await lab.output(of: script, on: container.node).prefix(40)
        if lines.contains("own files") { survey.withOwnFiles.insert(service.name) }
        if lines.contains(where: { $0 != "own files" }) { survey.withVolumes.insert(service.name) }
        let found = lines.compactMap { line in
            line.wholeMatch(of: #/(named|anonymous|idle) (\/.{0,500})/#).map { (kind: $0.1, path: String($0.2)) }
        }
        // A database's folder holds data, also if the server has not saved any yet.
        var databasePath: String?
        if let folder = survey.servers[service.name]?.folder {
            let named = service.mounts.filter { $0.source != nil }.map(\.target)
            let around = (found.map(\.path) + named).filter(folder.isWithin).max { $0.count < $1.count }
            survey.servers[service.name]?.isInNamedMount = around.map(named.contains) ?? false
            if survey.store(service.name) != nil { databasePath = around ?? folder }
        }
        var mounts: [Survey.DataMount] = []
        for (kind, path) in found {
            if kind != "idle" || path == databasePath {
                let isWritten = path == databasePath || lines.contains("written \(path)")
                mounts.append(
                    Survey.DataMount(
                        path: path, isAnonymous: kind != "named", isWritten: isWritten,
                        hasSQLite: lines.contains("sqlite \(path)")))
            } else if survey.store(service.name) == nil {
                survey.notes.append(
                    "\(service.name) has an empty volume without a name at \(path): each new task loses what is written there")
            }
        }
        // Some images have no volume at all.
        if let databasePath, survey.servers[service.name]?.isInNamedMount == false,
            !mounts.contains(where: { $0.path == databasePath })
        {
            mounts.append(Survey.DataMount(path: databasePath, isAnonymous: true, isWritten: true))
        }
        survey.data[service.name] = mounts.sorted { $0.path < $1.path }
    }

    /// Returns health checks with the programs that images usually have. A check only requests a page that is shown to need no other
    /// service, because the swarm would otherwise kill this one whenever that one fails.
    private func checks(for service: ServiceOutline) -> [String] {
        let direct = survey.probes.first { $0.service == service.name && $0.port.owner == service.fullName }
        guard let port = direct?.port.target ?? TraefikRoute(labels: service.labels)?.port ?? survey.insidePorts[service.name]
        else {
            return []
        }
        let url = ShellWord.quote("http://127.0.0.1:\(port)\(direct?.path ?? "/")")
        let requests = ["wget -q -T 5 -O /dev/null \(url)", "curl -fsS -m 5 -o /dev/null \(url)"]
        // The check ends up in the override file, which must not contain a secret.
        let path = direct?.path ?? "/"
        let query = String(path.drop { $0 != "?" })
        let isPublic = survey.secrets.distinctive.masking(path) == path && survey.secrets.masking(query) == query
        return (direct?.scheme == .http && direct?.needs == [] && isPublic ? requests : []) + [
            "nc -z 127.0.0.1 \(port)", "bash -c ': </dev/tcp/127.0.0.1/\(port)'",
            "python3 -c 'import socket; socket.create_connection((\"127.0.0.1\", \(port)))'",
            // Some builds of BusyBox lack -z.
            "nc -w 1 127.0.0.1 \(port) </dev/null",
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

    /// Returns true if the machines are virtual ones without KVM.
    func isEmulated() async throws -> Bool {
        guard capabilities.mayBeEmulated else { return false }
        return try await output(of: "systemd-detect-virt || :", on: topology.managers[0].name) == ["qemu"]
    }

    /// Returns the state of a swarm whose first manager runs.
    func sample() async throws -> SwarmState { try await SwarmState(from: fleet.engines.swarm(of: topology.managers[0].name)) }
}
