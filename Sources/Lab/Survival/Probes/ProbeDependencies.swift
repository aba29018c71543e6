import Basics
import LabCore
import LabFile
import MachineHost
import Processes

/// Finds out which services each probe and each health check needs, by cutting one service after the other off from the network.
struct ProbeDependencies {
    struct Findings {
        /// The probes that fail without their services, each with the other services that it needs.
        var probes: [Probe] = []
        var blindSpots: [ProbeSearch.BlindSpot] = []
        var checkNeeds: [String: Set<String>] = [:]
    }

    let lab: Workspace
    let survey: Survey
    let addresses: [String]

    private var services: [ServiceOutline] { survey.services }
    private var timeout: Duration { survey.requestTimeout }

    /// - Throws: ``LabError`` if a probe of the user does not need its service.
    func check() async throws -> Findings {
        let probes = survey.probes
        var result = Findings()
        var needs = probes.map { probe in Set(services.filter { $0.fullName == probe.port.owner }.map(\.name)) }
        var working = Array(probes.indices)
        let named = Set(probes.map(\.service))
        for service in services.filter({ named.contains($0.name) }) + services.filter({ !named.contains($0.name) }) {
            let open = working.filter { !needs[$0].contains(service.name) }
            let clients = checkedClients(of: service)
            guard !open.isEmpty || !clients.isEmpty else { continue }
            lab.events(.machine("probes", "asking without \(service.name)"))
            let sample = try await lab.sample()
            try await isolate(service, "on", in: sample)
            async let failedChecks = checks(of: clients, printing: "failed", in: sample)
            // A second request follows the first, unless that one has succeeded.
            let answered = try await answering(open, of: probes, within: timeout * 1.5)
            let suspects = try await failedChecks
            try await isolate(service, "off", in: sample)
            for index in open where !answered.contains(index) { needs[index].insert(service.name) }
            working = try await answering(working, of: probes, within: survey.patience)
            // A check that is slow by itself fails again.
            for client in try await checks(of: suspects, printing: "passed", in: sample) {
                result.checkNeeds[client.name, default: []].insert(service.name)
            }
        }
        for (index, var probe) in probes.enumerated() {
            let needed = needs[index]
            probe.needs = needed.subtracting([probe.service])
            guard !needed.contains(probe.service) else {
                result.probes.append(probe)
                continue
            }
            let answer = probe.status.map { "answers with \($0)" } ?? "answers"
            let url = probe.url(masking: survey.secrets)
            let reason =
                !working.contains(index)
                ? "\(url) has not recovered from the short absence of another service"
                : "\(url) \(answer) also while \(probe.service) is down: probe a page that needs it, "
                    + "and give a login as https://USER:PASSWORD@HOST/PATH or with --header"
            if let wish = probe.wish { throw LabError("--probe \(wish) shows nothing, because \(reason)") }
            result.blindSpots.append(.init(service: probe.service, reason: reason))
        }
        return result
    }

    /// Returns the services with a health check that can reach a service's port.
    private func checkedClients(of server: ServiceOutline) -> [ServiceOutline] {
        guard survey.insidePorts[server.name] != nil else { return [] }
        return services.filter {
            $0.name != server.name && survey.checked.contains($0.name) && !$0.networks.isDisjoint(with: server.networks)
        }
    }

    /// Runs the health check in one task of each service, and returns the services with an outcome.
    private func checks(of clients: [ServiceOutline], printing outcome: String, in sample: SwarmState) async throws
        -> [ServiceOutline]
    {
        try await mapConcurrently(clients) { client -> ServiceOutline? in
            guard let container = sample.containers(of: client.fullName).first else { return nil }
            let script = ShellScript(PackageResources.run_check_sh).text(with: [container.id, "\((timeout * 1.5).seconds)"])
            return try await lab.output(of: script, on: container.node) == [outcome] ? client : nil
        }.compactMap(\.self)
    }

    private func isolate(_ service: ServiceOutline, _ state: String, in sample: SwarmState) async throws {
        for (node, own) in Dictionary(grouping: sample.containers(of: service.fullName), by: \.node) {
            _ = try await lab.output(of: ShellScript(PackageResources.isolate_sh).text(with: [state] + own.map(\.id)), on: node)
        }
    }

    private func answering(_ indices: [Int], of probes: [Probe], within time: Duration) async throws -> [Int] {
        let (deadline, addresses, timeout) = (Instant.now + time, addresses, timeout)
        return try await mapConcurrently(indices) {
            try await probes[$0].succeeds(addresses, timeout: timeout, until: deadline) ? $0 : nil
        }.compactMap(\.self)
    }
}
