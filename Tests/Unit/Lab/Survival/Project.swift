import DockerAPI
import Foundation
import LabCompose
import LabCore
import LabFakes
import LabFile

@testable import LabSurvival

/// A temporary folder `shop` with a Compose file, and the plan of its trials.
final class Project {
    let folder = TestFolder.path().appending(path: "shop")
    let stack: Stack
    let services: [ServiceOutline]
    let layout: Layout

    var file: URL { folder.appending(path: "compose.yaml") }

    init(_ compose: String, _ others: [String: String] = [:]) throws {
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        for (name, text) in others.merging(["compose.yaml": compose], uniquingKeysWith: { $1 }) {
            try Data(text.utf8).write(to: folder.appending(path: name))
        }
        stack = try Stack([folder.appending(path: "compose.yaml")], environment: [:])
        services = ServiceOutline.all(in: stack)
        layout = try Layout(for: services, managers: nil, workers: nil)
    }

    /// A project with the one service `web`.
    convenience init(web settings: String) throws {
        try self.init("services:\n  web: {image: nginx, \(settings)}\nvolumes: {data: }\n")
    }

    deinit { try? FileManager.default.removeItem(at: folder.deletingLastPathComponent()) }

    func plan(only: String...) throws -> TrialPlan { try TrialPlan(services: services, layout: layout, only: only) }

    /// A survey in which all services named `web` can be probed.
    var survey: Survey {
        var survey = Survey(services: services)
        survey.probes = services.filter { $0.name == "web" }.map {
            Probe(service: $0.name, port: .init(owner: $0.fullName, target: 80, number: 8080))
        }
        survey.checkCommands["web"] = "wget -q http://127.0.0.1/"
        return survey
    }

    func report(_ results: [TrialResult], maxOutage: Duration? = nil, survey: Survey? = nil) throws -> SurvivalReport {
        var options = SurvivalOptions()
        options.maxOutage = maxOutage
        try options.complete(from: stack)
        return SurvivalReport(
            stack: stack, files: [file], layout: layout, survey: survey ?? self.survey,
            plan: try TrialPlan(services: services, layout: layout, only: results.map(\.trial.id)),
            topology: Topology(name: "shop", machines: []), options: options, started: Date(), results: results)
    }
}

extension Timeline {
    /// A time line with a running task for each entry.
    static func withTasks(_ entries: [(service: String, isBroken: Bool)]) -> Timeline {
        let services = entries.map { SwarmService(id: $0.service, spec: ServiceSpec(name: $0.service)) }
        let tasks = entries.enumerated().map { index, entry in
            SwarmTask(
                id: "\(index)", spec: TaskSpec(container: ContainerSpec(command: entry.isBroken ? ["/.lab/sleep"] : nil)),
                serviceID: entry.service, slot: 1, nodeID: "n", status: .init(state: "running"), desiredState: "running")
        }
        var timeline = Timeline()
        timeline.observe(
            SwarmState(nodes: [SwarmNode(id: "n", hostname: "n", role: .manager)], services: services, tasks: tasks),
            names: Dictionary(entries.map { ($0.service, $0.service) }) { $1 }, at: 0)
        return timeline
    }
}

extension TrialResult {
    var onBusyComputer: TrialResult {
        var result = self
        result.record(load: HostLoad.limit * 2)
        return result
    }

    /// A result of 100 requests, five a second, of which the first ones have failed.
    init(_ kind: Trial.Kind, _ subject: String = "web", failed: Int = 0, damage: Damage.Kind? = nil, text: String = "harm") {
        self.init(trial: Trial(kind: kind, subject: subject), duration: .seconds(20))
        requests = (0..<100).map {
            Request(probe: 0, client: .new, node: "manager-1", sent: Double($0) / 5, failure: $0 < failed ? text : nil)
        }
        tally = Tally(requests)
        outage = .after(tally.outage)
        damages = damage.map { [Damage(kind: $0, service: "web", text: text)] } ?? []
    }
}
