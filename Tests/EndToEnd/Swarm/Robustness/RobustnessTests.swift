import Foundation
import SeededRandom
import TestRequirements
import Testing

/// Random clients and random faults. The environment sets `SWARMLAB_MINUTES`, and `SWARMLAB_SEED` to repeat a run's choices.
@Suite(.needsHosts, .serialized)
struct RobustnessTests {
    private let minutes: Double = ProcessInfo.processInfo.environment["SWARMLAB_MINUTES"].flatMap(Double.init) ?? 1
    private let seed: UInt64 = Seeds.first

    private var hint: String { "seed \(seed); repeat with: make search NAME=linearizability MINUTES=\(minutes) SEED=\(seed)" }

    @Test(arguments: Orchestrator.swarmdOnly)
    func `histories stay linearizable despite faults`(_ orchestrator: Orchestrator) async throws {
        print("robustness: \(hint)")
        // The store's log files have 64 MB each.
        let cluster = try await Cluster(orchestrator, managers: 3, disk: "900m")

        let start = ContinuousClock.now
        let end = start + .seconds(minutes * 60)
        async let faults = injectFaults(into: cluster, start: start, end: end)
        var operations = try await runClients(5, of: cluster, start: start, end: end)
        let log = try await faults
        try await eventually("all nodes are ready: \(hint)", within: .seconds(90)) {
            try await cluster.nodes().filter { $0.contains(" Ready ") }.count == 3
        }

        // On a busy host, one fault can take most of the time, and leave some objects unchanged.
        #expect(operations.values.joined().contains(where: Self.isChange), "nothing was changed between the faults: \(hint)")
        for number in 6...35 where !SwarmObject.all.allSatisfy({ operations[$0]?.contains(where: Self.isChange) == true }) {
            var client = RandomClient(number, hosts: cluster.hosts, start: start, seed: seed)
            try await client.work(until: .now + .seconds(3))
            operations.merge(client.operations, uniquingKeysWith: +)
        }

        var reader = RandomClient(0, hosts: cluster.hosts, start: start, seed: seed)
        for object in SwarmObject.all {
            for host in cluster.hosts {
                #expect(try await reader.read(object, through: host) != nil, "\(host.name) does not return \(object): \(hint)")
            }
        }
        operations.merge(reader.operations, uniquingKeysWith: +)
        for object in SwarmObject.all { check(object, operations[object] ?? [], log) }
        try await expectConvergence(of: cluster)
    }

    private func runClients(
        _ count: Int, of cluster: Cluster, start: ContinuousClock.Instant, end: ContinuousClock.Instant
    ) async throws -> [SwarmObject: [Operation]] {
        try await withThrowingTaskGroup(of: [SwarmObject: [Operation]].self) { group in
            for number in 1...count {
                group.addTask { [seed] in
                    var client = RandomClient(number, hosts: cluster.hosts, start: start, seed: seed)
                    try await client.work(until: end)
                    return client.operations
                }
            }
            return try await group.reduce(into: [:]) { $0.merge($1, uniquingKeysWith: +) }
        }
    }

    /// Injects one fault after the other, each kind equally often.
    ///
    /// - Returns: their descriptions, by the time of their beginning and end.
    private func injectFaults(
        into cluster: Cluster, start: ContinuousClock.Instant, end: ContinuousClock.Instant
    ) async throws -> [(Duration, String)] {
        var random = SeededRandom(seed: seed)
        var kinds: [Fault.Kind] = []
        var log: [(Duration, String)] = []
        func note(_ text: String) {
            log.append((ContinuousClock.now - start, text))
            print("\((ContinuousClock.now - start).inSeconds) \(text)")
        }
        while ContinuousClock.now < end {
            if kinds.isEmpty { kinds = Fault.Kind.allCases.shuffled(using: &random) }
            let fault = Fault(kinds.removeLast(), among: cluster.hosts, using: &random)
            let length = Int.random(in: 500...8000, using: &random)
            let pause = Int.random(in: 0...6000, using: &random)
            note("fault begins: \(fault)")
            try await fault.begin(in: cluster)
            try await Task.sleep(for: .milliseconds(length))
            try await fault.end(in: cluster)
            note("fault ended: \(fault)")
            try await Task.sleep(for: .milliseconds(pause))
        }
        return log
    }

    private static func isChange(_ operation: Operation) -> Bool {
        if case .update = operation.action { operation.outcome == .done } else { false }
    }

    private func check(_ object: SwarmObject, _ operations: [Operation], _ faults: [(Duration, String)]) {
        let changes = operations.filter(Self.isChange)
        print("\(object): \(operations.count) operations, \(changes.count) successful updates")
        #expect(!changes.isEmpty, "\(object) was never changed: \(hint)")
        guard let contradiction = History(initial: object.initial, operations: operations).contradiction() else { return }
        let lines = faults + operations.map { ($0.time.lowerBound, "\($0)") }
        let before = lines.filter { $0.0 <= contradiction.time.upperBound }.sorted { $0.0 < $1.0 }.suffix(100)
        Issue.record(
            """
            \(object) is not linearizable: \(hint)
            No order of the operations explains: \(contradiction)
            \(before.map { "\($0.0.inSeconds) \($0.1)" }.joined(separator: "\n"))
            """)
    }

    /// Counts by `docker inspect`. The engine's list keeps a container's former state if a full disk kept it from saving the new one.
    private func runningContainers(of service: String, in cluster: Cluster) async throws -> Int {
        let list = "docker ps -aq --filter label=com.docker.swarm.service.name=\(service)"
        var count = 0
        for host in cluster.hosts {
            let states = try await host.sh("\(list) | xargs -r docker container inspect -f '{{.State.Status}}'")
            count += states.split(separator: "\n").count { $0 == "running" }
        }
        return count
    }

    /// Expects the specified number of containers for each service, and the same lists from all managers.
    private func expectConvergence(of cluster: Cluster) async throws {
        let format = "{{.Spec.Name}} {{.Spec.Mode.Replicated.Replicas}}"
        let services = try await cluster[1].sh("docker service ls -q | xargs -r docker service inspect -f '\(format)'")
        for line in services.split(separator: "\n") {
            let words = line.split(separator: " ").map(String.init)
            let replicas = try #require(Int(words[1]))
            try await cluster.running(replicas, of: words[0])
            try await eventually("\(words[0]) has \(replicas) containers: \(hint)") {
                try await runningContainers(of: words[0], in: cluster) == replicas
            }
        }
        for path in ["/configs", "/services", "/nodes", "/tasks"] {
            try await eventually("all managers return the same \(path): \(hint)") {
                var lists: Set<Set<Data>> = []
                for host in cluster.hosts {
                    let list = try JSONSerialization.jsonObject(with: Data(try await host.ask("GET", path).text.utf8))
                    let items = try #require(list as? [[String: Any]])
                    lists.insert(Set(try items.map { try JSONSerialization.data(withJSONObject: $0, options: .sortedKeys) }))
                }
                return lists.count == 1
            }
        }
    }
}
