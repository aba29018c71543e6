import LabCore
import LabFile
import MachineHost
import Processes

/// Finds out which services each probe needs, by cutting one service after the other off from the network.
struct ProbeDependencies {
    let lab: Workspace
    let services: [ServiceOutline]
    let addresses: [String]
    /// The time limit of one request.
    let timeout: Duration
    /// The time that services get to answer again.
    let recoveryTime: Duration

    /// Returns the probes that fail without their services, each with the other services that it needs.
    ///
    /// - Throws: ``LabError`` if a probe of the user does not need its service.
    func check(_ probes: [Probe]) async throws -> (probes: [Probe], blindSpots: [ProbeSearch.BlindSpot]) {
        var needs = probes.map { probe in Set(services.filter { $0.fullName == probe.port.owner }.map(\.name)) }
        var working = Array(probes.indices)
        let named = Set(probes.map(\.service))
        for service in services.filter({ named.contains($0.name) }) + services.filter({ !named.contains($0.name) }) {
            let open = working.filter { !needs[$0].contains(service.name) }
            guard !open.isEmpty else { continue }
            lab.events(.machine("probes", "asking without \(service.name)"))
            for index in try await failing(open, of: probes, without: service) { needs[index].insert(service.name) }
            working = try await answering(working, of: probes, within: recoveryTime)
        }
        var result: (probes: [Probe], blindSpots: [ProbeSearch.BlindSpot]) = ([], [])
        for (index, var probe) in probes.enumerated() {
            let needed = needs[index]
            probe.needs = needed.subtracting([probe.service])
            guard !needed.contains(probe.service) else {
                result.probes.append(probe)
                continue
            }
            let answer = probe.status.map { "answers with \($0)" } ?? "answers"
            let reason =
                !working.contains(index)
                ? "\(probe.url) has not recovered from the short absence of another service"
                : "\(probe.url) \(answer) also while \(probe.service) is away: probe a page that needs it, "
                    + "and give a login as https://USER:PASSWORD@HOST/PATH or with --header"
            if let wish = probe.wish { throw LabError("--probe \(wish) shows nothing, because \(reason)") }
            result.blindSpots.append(.init(service: probe.service, reason: reason))
        }
        return result
    }

    /// Returns the indices of the probes that fail while a service is away.
    private func failing(_ indices: [Int], of probes: [Probe], without service: ServiceOutline) async throws -> [Int] {
        let sample = try await lab.sample()
        let containers = Dictionary(grouping: sample.containers(of: service.fullName), by: \.node)
        func isolate(_ state: String) async throws {
            for (node, own) in containers {
                _ = try await lab.output(
                    of: ShellScript(PackageResources.isolate_sh).text(with: [state] + own.map(\.id)), on: node)
            }
        }
        try await isolate("on")
        // A second request follows the first, unless that one has succeeded.
        let answering = try await answering(indices, of: probes, within: timeout * 1.5)
        try await isolate("off")
        return indices.filter { !answering.contains($0) }
    }

    private func answering(_ indices: [Int], of probes: [Probe], within time: Duration) async throws -> [Int] {
        let (deadline, addresses, timeout) = (Instant.now + time, addresses, timeout)
        return try await mapConcurrently(indices) {
            try await probes[$0].succeeds(addresses, timeout: timeout, until: deadline) ? $0 : nil
        }.compactMap(\.self)
    }
}
