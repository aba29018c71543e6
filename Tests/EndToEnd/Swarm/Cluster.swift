import Foundation
import Processes
import Testing

/// New machines with the orchestrator under test.
struct Cluster: Sendable {
    let orchestrator: Orchestrator
    let hosts: [Host]
    subscript(number: Int) -> Host { hosts[number - 1] }

    /// - Parameters:
    ///   - count: 1 to 3. The environment's other machines are off.
    ///   - disk: Size of the machines' disks, such as `900m`; nil for no limit.
    init(_ orchestrator: Orchestrator, hosts count: Int, disk: String? = nil) async throws {
        self.orchestrator = orchestrator
        hosts = (1...count).map(Host.init)
        try await Environment.run(["heal"])
        try await powerOff((count..<3).map { Host(number: $0 + 1) })
        try await renew(hosts, disk: disk)
    }

    /// Creates a swarm: the first hosts are its managers, the others its workers.
    init(_ orchestrator: Orchestrator, managers: Int, workers: Int = 0, disk: String? = nil) async throws {
        try await self.init(orchestrator, hosts: managers + workers, disk: disk)
        try await self[1].sh("docker swarm init")
        for host in hosts.dropFirst() {
            try await join(host, as: host.number <= managers ? "manager" : "worker")
        }
        try await eventually("all nodes are ready") {
            try await self.nodes().filter { $0.contains(" Ready ") }.count == hosts.count
        }
    }

    /// Replaces machines with new ones of the same names and addresses.
    func renew(_ hosts: [Host], disk: String? = nil) async throws {
        try await Environment.run(
            ["renew"] + (orchestrator == .engine ? ["--engine"] : []) + (disk.map { ["--disk", $0] } ?? []) + hosts.map(\.name))
    }

    func powerOff(_ hosts: [Host]) async throws { try await Environment.run(["power-off"] + hosts.map(\.name)) }
    func powerOn(_ hosts: [Host]) async throws { try await Environment.run(["power-on"] + hosts.map(\.name)) }

    func token(_ role: String) async throws -> String { try await self[1].sh("docker swarm join-token -q \(role)") }

    func join(_ host: Host, as role: String) async throws {
        let text = try await host.sh("docker swarm join --token \(token(role)) \(self[1].address):2377")
        #expect(text == "This node joined a swarm as a \(role).")
    }

    /// Returns lines such as `node-1 Ready Active Leader`, ordered by name.
    func nodes(at host: Host? = nil) async throws -> [String] {
        let format = "{{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}}"
        return try await (host ?? self[1]).sh("docker node ls --format '\(format)'").split(separator: "\n")
            .map { $0.trimmingCharacters(in: .whitespaces) }.sorted()
    }

    /// Returns the tasks that match a filter, as lines such as `web.1 node-1 Running`, in order.
    func tasks(_ service: String, filter: String = "desired-state=running", at host: Host? = nil) async throws -> [String] {
        let format = "{{.Name}} {{.Node}} {{.CurrentState}}"
        return try await (host ?? self[1]).sh("docker service ps --filter \(filter) --format '\(format)' \(service)")
            .split(separator: "\n").map { $0.split(separator: " ").prefix(3).joined(separator: " ") }.sorted()
    }

    /// Waits until exactly `count` tasks of a service are desired and running.
    func running(_ count: Int, of service: String, at location: SourceLocation = #_sourceLocation) async throws {
        try await eventually("\(count) tasks of \(service) run", within: .seconds(60), at: location) {
            let tasks = try await self.tasks(service)
            return tasks.count == count && tasks.allSatisfy { $0.hasSuffix(" Running") }
        }
    }

    /// Returns the IDs of a service's running containers on all hosts.
    func containers(of service: String) async throws -> [String] {
        var found: [String] = []
        for host in hosts {
            let list = try await host.sh("docker ps -q --no-trunc --filter label=com.docker.swarm.service.name=\(service)")
            found += list.split(separator: "\n").map(String.init)
        }
        return found.sorted()
    }

    func id(of host: Host) async throws -> String { try await host.sh("docker info -f '{{.Swarm.NodeID}}'") }

    /// Returns the leader's host name, as a manager reports it; nil if it reports none or does not answer.
    func leader(at host: Host) async throws -> String? {
        let result = try await host.attempt("docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'")
        return result.text.split(separator: "\n").first { $0.hasSuffix(" Leader") }?.split(separator: " ").first.map(String.init)
    }
}

/// Waits for a condition. A command that fails counts as "not yet".
func eventually(
    _ what: String, within limit: Duration = .seconds(60), at location: SourceLocation = #_sourceLocation,
    _ isSo: () async throws -> Bool
) async throws {
    let clock = ContinuousClock()
    let start = clock.now
    while true {
        var reason = ""
        do {
            if try await isSo() { return }
        } catch let error as CommandError {
            reason = ": \(error)"
        }
        let isInTime = clock.now - start < limit
        try #require(isInTime, "\(what): not within \(limit)\(reason)", sourceLocation: location)
        // The pauses grow, because each attempt takes processor time from the nodes.
        try await Task.sleep(for: min(.milliseconds(100) + (clock.now - start) / 5, .seconds(1)))
    }
}

/// Expects a regular expression to match the whole text.
func expect(_ text: String, matches pattern: String, at location: SourceLocation = #_sourceLocation) {
    #expect(text.range(of: "^(?:\(pattern))$", options: .regularExpression) != nil, "\(text)", sourceLocation: location)
}
