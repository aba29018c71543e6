import DockerAPI
import Foundation
import LabCore
import LabFile
import Processes

@testable import LabSurvival

/// Machines whose commands, power switches and swarm go through a deck.
struct TapedFleet: Shells, MachinePower, EngineAccess {
    private struct Output: Codable {
        let status: Int32
        let text: String
        let errorText: String
    }

    let fleet: any Fleet
    let deck: any Deck

    var composed: ComposedFleet {
        var composed = ComposedFleet(fleet)
        composed.shells = self
        composed.power = self
        composed.engines = self
        return composed
    }

    func runOnHost(
        _ command: String, directory: URL, environment: LabEnvironment, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        try await fleet.shells.runOnHost(
            command, directory: directory, environment: environment, input: input, timeout: timeout, output: output)
    }

    func shell(on name: String, asRoot: Bool) async throws -> Int32 { try await fleet.shells.shell(on: name, asRoot: asRoot) }
    func sshConfiguration(of name: String) async throws -> String { try await fleet.shells.sshConfiguration(of: name) }
    func consoleTail(of name: String) async -> String? { await fleet.shells.consoleTail(of: name) }
    func revive(_ name: String) async throws -> Bool { try await fleet.power.revive(name) }
    func environment(of name: String) async throws -> [String: String] { try await fleet.engines.environment(of: name) }

    func run(
        _ command: String, on name: String, input: Data?, timeout: Duration, output: @escaping OutputHandler
    ) async throws -> CommandResult {
        // The arguments of a fault have the time of day.
        let title =
            ["bash", "sudo bash"].contains(command)
            ? Self.title(of: String(decoding: input ?? Data(), as: UTF8.self))
            : command.contains("FailingStreak") ? "container-health" : "fault"
        let isForManager = title.contains(#/^(docker (service (update|rollback)|node)|break-release) /#)
        let isAction = isForManager || title.contains(#/^(fault$|docker kill |isolate )/#)
        let answer = try await deck.call("\(isForManager ? "a manager" : name): \(title)", isAction: isAction) {
            let result = try await fleet.shells.run(command, on: name, input: input, timeout: timeout, output: output)
            return Output(status: result.status, text: result.text, errorText: result.errorText)
        }
        return CommandResult(
            status: answer.status, standardOutput: Data(answer.text.utf8), standardError: Data(answer.errorText.utf8))
    }

    func start(_ name: String) async throws { try await act("start \(name)") { try await fleet.power.start(name) } }
    func stop(_ name: String) async throws { try await act("stop \(name)") { try await fleet.power.stop(name) } }
    func kill(_ name: String) async throws { try await act("kill \(name)") { try await fleet.power.kill(name) } }
    func swarm(of name: String) async throws -> any SwarmClient { TapedSwarm(manager: name, fleet: fleet, deck: deck) }

    /// Returns the name of a script with its arguments, so that a tape outlasts an edit of the script. The name of a marker is random.
    private static func title(of text: String) -> String {
        let line = text.prefix { $0 != "\n" }.replacing(#/\.lab-\w{8}/#, with: ".lab")
        guard let name = scripts.first(where: { text.hasSuffix($0.value + "\n") })?.key else { return String(line) }
        return name + line.trimmingPrefix("set --")
    }

    private static let scripts = [
        "ask-inside": PackageResources.ask_inside_sh, "break-release": PackageResources.break_release_sh,
        "find-check": PackageResources.find_check_sh, "find-data": PackageResources.find_data_sh,
        "find-ports": PackageResources.find_ports_sh, "isolate": PackageResources.isolate_sh,
        "find-files": PackageResources.find_files_sh, "run-check": PackageResources.run_check_sh,
    ].mapValues { ShellScript($0).text }

    private func act(_ key: String, _ live: () async throws -> Void) async throws {
        _ = try await deck.call(key, isAction: true) {
            try await live()
            return true
        }
    }
}

/// A manager that only gives samples.
struct TapedSwarm: SwarmClient {
    private struct Sample: Codable {
        let nodes: [SwarmNode]
        let services: [SwarmService]
        let tasks: [SwarmTask]
    }

    static let key = "sample"

    let manager: String
    let fleet: any Fleet
    let deck: any Deck

    func nodesServicesAndTasks() async throws -> ([SwarmNode], [SwarmService], [SwarmTask]) {
        let sample = try await deck.call(Self.key, isAction: false) {
            let (nodes, services, tasks) = try await fleet.engines.swarm(of: manager).nodesServicesAndTasks()
            return Sample(nodes: nodes, services: services, tasks: tasks)
        }
        return (sample.nodes, sample.services, sample.tasks)
    }

    private var refusal: LabError { LabError("a tape has only whole samples") }

    func info() async throws -> SwarmInfo { throw refusal }
    func availability() async throws -> String? { throw refusal }
    func initialize(advertise: String, listen: String, spec: SwarmSpec?) async throws { throw refusal }
    func join(token: String, managers: [String], advertise: String, listen: String) async throws { throw refusal }
    func leave(force: Bool) async throws { throw refusal }
    func joinTokens() async throws -> Swarm.JoinTokens { throw refusal }
    func nodes() async throws -> [SwarmNode] { throw refusal }
    func updateNode(_ id: String, _ change: @escaping @Sendable (inout SwarmNode.Spec) -> Void) async throws { throw refusal }
    func removeNode(_ id: String, force: Bool) async throws { throw refusal }
    func services() async throws -> [SwarmService] { throw refusal }
    func tasks() async throws -> [SwarmTask] { throw refusal }
    func networks() async throws -> [DockerNetwork] { throw refusal }
    func follow(_ changed: @escaping @Sendable () -> Void) async throws { throw refusal }
}
