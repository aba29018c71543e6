import DockerAPI
import LabCore
import MachineHost

/// Asks each node at each published port while a browser shows the page, and publishes the last answers.
actor PortMonitor {
    /// A port of one machine.
    private struct Door: Hashable, Sendable {
        var port: Int
        var machine: String
    }

    /// The value `port/NUMBER`. The answers are in `answers/NUMBER/MACHINE`.
    private struct Entry: Encodable {
        var isHostMode: Bool
        var machines: [String]
    }

    private let lab: Workspace
    private let state: PageState
    private var entries: [Int: Entry] = [:]
    private var watches: [Int: PortWatch] = [:]
    private var addresses: [String: String] = [:]
    /// The newest state of the swarm, to recognise who answers.
    private var tasks: [SwarmTask] = []
    private var answers: [Door: [PageEntries.Answer]] = [:]
    private var lastRequests: [Door: Instant] = [:]
    private var firstAnswers: [Int: Instant] = [:]
    private var lastChange = Instant.now

    private static let (maxPorts, maxAnswers) = (8, 60)
    /// The most requests at once. In a larger lab, the nodes take turns.
    private static let maxRequests = 24
    /// The time after a port's first answer in which other nodes may still open it.
    private static let opening = Duration.seconds(5)

    init(_ lab: Workspace, publishingTo state: PageState) { (self.lab, self.state) = (lab, state) }

    func update(_ live: SwarmState) {
        (tasks, lastChange) = (live.tasks, .now)
        addresses = live.machines.reduce(into: [:]) { $0[$1.name] = $1.machine?.state == .running ? $1.machine?.address : nil }
        let nodes = live.machines.filter { $0.node != nil && addresses[$0.name] != nil }
        var all = live.hostPorts.mapValues { ids in
            Entry(isHostMode: true, machines: nodes.filter { ids.contains($0.node?.id ?? "") }.map(\.name))
        }
        for port in live.meshPorts { all[port] = Entry(isHostMode: false, machines: nodes.map(\.name)) }
        entries = Dictionary(uniqueKeysWithValues: all.sorted { $0.key < $1.key }.prefix(Self.maxPorts).map { ($0, $1) })
        watches = Dictionary(uniqueKeysWithValues: entries.keys.map { ($0, watch(for: $0)) })
    }

    func speaksTLS(at port: Int) -> Bool { watch(for: port).speaksTLS }

    private func watch(for port: Int) -> PortWatch { watches[port] ?? PortWatch(port: port) }

    func run() async throws {
        while true {
            let doors = Set(entries.flatMap { port, entry in entry.machines.map { Door(port: port, machine: $0) } })
            answers = answers.filter { doors.contains($0.key) }
            lastRequests = lastRequests.filter { doors.contains($0.key) }
            firstAnswers = firstAnswers.filter { entries[$0.key] != nil }
            if await state.hasClients, !lab.store.isSavingMachines(lab.name) {
                let longAgo = Instant.now - .seconds(3600)
                let due = doors.sorted { lastRequests[$0] ?? longAgo < lastRequests[$1] ?? longAgo }.prefix(Self.maxRequests)
                await withTaskGroup(of: Void.self) { group in for door in due { group.addTask { await self.ask(door) } } }
            }
            await state.replace("port/", with: Dictionary(entries.map { ("port/\($0)", $1) }) { $1 })
            await state.replace("answers/", with: Dictionary(answers.map { ("answers/\($0.port)/\($0.machine)", $1) }) { $1 })
            try await pause()
        }
    }

    private func pause() async throws {
        let latest = answers.values.map { $0.suffix(5).map(\.hasFailed) }
        // The length of a silence needs more answers, but not a node that stays silent.
        let isFailing = latest.contains { $0.contains(true) && $0.contains(false) }
        try await Time.sleep(for: isFailing ? .milliseconds(250) : .seconds(1))
        guard !latest.contains(where: { $0.contains(true) }) else { return }
        // While nothing happens, a new answer is not worth the time to draw it.
        var polling = Polling(within: .seconds(4), every: .milliseconds(250))
        while lastChange.elapsed > .seconds(15) {
            guard try await polling.next() else { return }
        }
    }

    private func ask(_ door: Door) async {
        guard let address = addresses[door.machine] else { return }
        lastRequests[door] = .now
        let answer = await watch(for: door.port).ask(address)
        // A checkpoint is no outage of the service.
        if answer.duration == nil, lab.store.isSavingMachines(lab.name) { return }
        if answer.duration != nil, firstAnswers[door.port] == nil { firstAnswers[door.port] = .now }
        // A service that is still starting is not silent.
        let isOpen = firstAnswers[door.port].map { .now - $0 > Self.opening } ?? false
        guard answer.duration != nil || answers[door] != nil || isOpen else { return }
        // A page may also name the containers that it has asked itself.
        let lines = answer.text.split(separator: "\n").lazy.map(String.init)
        let task = lines.compactMap { [tasks] line in tasks.first { $0.isNamed(in: line) } }.first
        answers[door] = (answers[door] ?? []).suffix(Self.maxAnswers - 1) + [.init(answer, task: task?.id)]
    }
}
