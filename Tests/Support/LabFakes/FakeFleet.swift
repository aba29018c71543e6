import Foundation
import LabCore
import MachineHost
import MachineModel
import MachineRegistry
import Processes
import Synchronization

/// Machines in memory. Closures replace the commands on machines, and delay their creation; host commands run in bash unless replaced, too.
package final class FakeFleet: FleetDriver, Sendable {
    package typealias Answer = @Sendable (String) async throws -> CommandResult

    package struct State {
        package var machines: [String: FleetMachine] = [:]
        package var requests: [CreateRequest] = []
        package var removed: [String] = []
        package var calls: [String] = []
        /// The machines that `lab up` configured for logins from other machines.
        package var logins: [String] = []
        package var failingCreates: Set<String> = []
        /// The number of times that removing a machine will fail.
        package var failingRemoves: [String: Int] = [:]
        /// Saved machines, by checkpoint and name.
        package var checkpoints: [String: [String: FleetMachine]] = [:]
        /// The commands that have succeeded on each machine. They rewind with it, like its disk.
        package var journals: [String: [String]] = [:]
        fileprivate var savedJournals: [String: [String: [String]]] = [:]
        /// Calls that fail: `checkpoint`, `rewind`, `suspend`, `resume`, `removeCheckpoint`, `logins`.
        package var failing: Set<String> = []
        /// Machines with another version of swarmd than the host.
        package var outdated: Set<String> = []
        /// Machines that run, and whose engines never answer.
        package var unresponsive: Set<String> = []
        /// Runs before each connection to an engine.
        package var beforeConnection: @Sendable () async throws -> Void = {}
        /// Machines whose creation was interrupted.
        package var incomplete: Set<String> = []
        /// The time for which the first machine stands still in a checkpoint.
        package var checkpointPause: Duration?
        package var processor: String?
        /// The machines whose disks hang.
        package var stalled: Set<String> = []
        /// The closed networks, by their names.
        package var policies: [String: NetworkPolicy] = [:]
        package var refusals: Set<Refusal> = []
        /// The digests of images, by their names.
        package var publishedImages: [String: String] = [:]
        package var parking: (any MachineParking)?
        /// Replaces the environment of this process for host commands, because other tests change it.
        package var userEnvironment: [String: String]?
        package var nextAddress = 101
        package var concurrent = 0
        package var mostConcurrent = 0
    }

    package let state = Mutex(State())
    package let swarms = FakeSwarms()
    /// The store in which closed networks are recorded, as real machines do.
    package let store = Mutex<MachineStore?>(nil)
    package let onHost: Answer?
    package let onMachine: @Sendable (String, String) async throws -> CommandResult
    package let creating: @Sendable (String) async throws -> Void
    /// The folder with the settings of a Docker client. Beside it is the folder `certs` with those of the machines.
    package let dockerConfiguration: URL?
    private var certificates: String { (dockerConfiguration?.deletingLastPathComponent().path ?? "") + "/certs" }

    package init(
        machines: [String] = [], dockerConfiguration: URL? = nil,
        onMachine: @escaping @Sendable (String, String) async throws -> CommandResult = { _, _ in CommandResult(status: 0) },
        onHost: Answer? = nil, creating: @escaping @Sendable (String) async throws -> Void = { _ in }
    ) {
        self.onHost = onHost
        self.onMachine = onMachine
        self.creating = creating
        self.dockerConfiguration = dockerConfiguration
        for name in machines { add(name) }
    }

    package func add(_ name: String) {
        state.withLock {
            let address = "192.168.99.\($0.nextAddress)"
            $0.nextAddress += 1
            $0.machines[name] = FleetMachine(
                name: name, id: "id-\($0.nextAddress)", state: .running, address: address, url: "tcp://\(address):2376")
            $0.machines[name]?.reservedAddress = address
        }
    }

    package var names: [String] { state.withLock { $0.machines.keys.sorted() } }
    package var calls: [String] { state.withLock { $0.calls } }
    private func record(_ call: String) { state.withLock { $0.calls.append(call) } }

    private func change(_ name: String, _ change: (inout FleetMachine) -> Void) throws {
        try state.withLock {
            guard var machine = $0.machines[name] else { throw FakeError("Docker machine \"\(name)\" does not exist.") }
            change(&machine)
            $0.machines[name] = machine
        }
    }

    // MARK: Fleet

    package func machines() async throws -> [FleetMachine] {
        state.withLock { $0.machines.values.sorted { $0.name < $1.name } }
    }

    package func check(_ orchestrator: Orchestrator) throws {
        try failIfAsked("check")
    }

    package func shouldBeLight() async -> Bool { false }

    package func create(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        record("create \(request.name)")
        state.withLock {
            $0.requests.append(request)
            $0.concurrent += 1
            $0.mostConcurrent = max($0.mostConcurrent, $0.concurrent)
        }
        defer { state.withLock { $0.concurrent -= 1 } }
        log("Booting")
        try await creating(request.name)
        if state.withLock({ $0.failingCreates.contains(request.name) }) { throw FakeError("no room for \(request.name)") }
        add(request.name)
    }

    package func finishProvisioning(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        record("finishProvisioning \(request.name)")
        try failIfAsked("finishProvisioning \(request.name)")
    }

    package func provisionAgain(_ request: CreateRequest, log: @escaping @Sendable (String) -> Void) async throws {
        record("provisionAgain \(request.name)")
        try failIfAsked("provisionAgain")
    }

    package func withOtherSwarmd(among names: [String]) async -> [String] {
        state.withLock { state in names.filter(state.outdated.contains) }
    }

    package func updateSwarmd(_ names: [String]) async throws {
        record("updateSwarmd \(names.joined(separator: " "))")
        try failIfAsked("updateSwarmd")
        state.withLock { $0.outdated.subtract(names) }
    }

    package func changeEngine(of name: String, to engine: EngineSource) async throws -> String {
        record("changeEngine \(name) \(engine)")
        try failIfAsked("changeEngine")
        return engine.description
    }

    package func fetch(_ engine: EngineSource, log: @escaping @Sendable (String) -> Void) async throws {
        try failIfAsked("fetch")
    }

    package func start(_ name: String) async throws {
        record("start \(name)")
        try change(name) { $0.state = .running }
        swarms.power(name, on: true)
    }

    package func stop(_ name: String) async throws {
        record("stop \(name)")
        try change(name) { $0.state = .stopped }
        swarms.power(name, on: false)
    }

    package func kill(_ name: String) async throws {
        record("kill \(name)")
        state.withLock { _ = $0.stalled.remove(name) }
        try change(name) { $0.state = .stopped }
        swarms.power(name, on: false)
    }

    package func hold(_ name: String, _ holds: Set<Hold>, log: @escaping @Sendable (String) -> Void) async throws {
        record("hold \(name) \(holds.map(\.rawValue).sorted())")
        try failIfAsked("hold")
        try change(name) {
            if $0.state == .running || $0.state == .paused { $0.state = holds.contains(.pause) ? .paused : .running }
        }
        state.withLock { $0.stalled = holds.contains(.stall) ? $0.stalled.union([name]) : $0.stalled.subtracting([name]) }
    }

    package func holds(of name: String) async throws -> Set<Hold> {
        state.withLock {
            Set(($0.machines[name]?.state == .paused ? [.pause] : []) + ($0.stalled.contains(name) ? [.stall] : []))
        }
    }

    package func startFaultTimer(for lab: String) async throws {
        record("startFaultTimer")
        try failIfAsked("startFaultTimer")
    }

    package func restore(_ name: String, from checkpoint: String) async throws {
        record("restore \(name) \(checkpoint)")
        try change(name) { $0.state = .running }
    }

    package func remove(_ name: String) async throws {
        record("remove \(name)")
        try state.withLock {
            if let failures = $0.failingRemoves[name], failures > 0 {
                $0.failingRemoves[name] = failures - 1
                throw FakeError("\(name) is busy")
            }
            $0.incomplete.remove(name)
            $0.journals[name] = nil
            guard $0.machines.removeValue(forKey: name) != nil else { return }
            for checkpoint in $0.checkpoints.keys { $0.checkpoints[checkpoint]?[name] = nil }
            $0.checkpoints = $0.checkpoints.filter { !$0.value.isEmpty }
            $0.removed.append(name)
        }
        swarms.remove(name)
    }

    package func suspend(_ names: [String]) async throws {
        record("suspend \(names.joined(separator: " "))")
        for name in names {
            guard state.withLock({ $0.machines[name]?.state }) == .running else { throw FakeError("Host is not running") }
            try change(name) { $0.state = .saved }
            swarms.power(name, on: false)
            // Fails after the first machine.
            try failIfAsked("suspend")
        }
    }

    package func resume(_ names: [String], log: @escaping @Sendable (String) -> Void) async throws {
        record("resume \(names.joined(separator: " "))")
        try failIfAsked("resume")
        for name in names {
            guard state.withLock({ $0.machines[name]?.isSuspended }) == true else { throw FakeError("Host is not suspended") }
            try change(name) { $0.state = .running }
            swarms.power(name, on: true)
        }
    }

    package func checkpoint(_ checkpoint: String, of machines: [String]) async throws {
        record("checkpoint \(checkpoint) \(machines.joined(separator: " "))")
        if let pause = state.withLock({ $0.checkpointPause }), let first = machines.first {
            try change(first) { $0.state = .paused }
            try await Time.sleep(for: pause)
            try change(first) { $0.state = .running }
        }
        for name in machines {
            guard let machine = state.withLock({ $0.machines[name] }), !machine.isSuspended else {
                throw FakeError("Host is suspended")
            }
            state.withLock {
                $0.checkpoints[checkpoint, default: [:]][name] = machine
                $0.savedJournals[checkpoint, default: [:]][name] = $0.journals[name, default: []]
            }
            // Fails after the first machine.
            try failIfAsked("checkpoint")
        }
        swarms.checkpoint(checkpoint)
    }

    package func rewind(
        to checkpoint: String, of machines: [String], unresponsive: [String], log: @escaping @Sendable (String) -> Void
    ) async throws {
        record("rewind \(checkpoint) \(machines.joined(separator: " "))")
        try failIfAsked("rewind")
        try state.withLock {
            for name in machines {
                guard let machine = $0.checkpoints[checkpoint]?[name] else {
                    throw FakeError("\(name) has no checkpoint \(checkpoint)")
                }
                $0.machines[name] = machine
                $0.journals[name] = $0.savedJournals[checkpoint]?[name]
            }
            guard $0.unresponsive.isSubset(of: unresponsive) else { throw FakeError("an engine does not answer") }
        }
        swarms.rewind(to: checkpoint)
    }

    package func removeCheckpoint(_ checkpoint: String, of machines: [String], log: @escaping @Sendable (String) -> Void)
        async throws
    {
        record("removeCheckpoint \(checkpoint) \(machines.joined(separator: " "))")
        try failIfAsked("removeCheckpoint")
        state.withLock {
            for name in machines { $0.checkpoints[checkpoint]?[name] = nil }
            $0.checkpoints = $0.checkpoints.filter { !$0.value.isEmpty }
        }
    }

    private func failIfAsked(_ call: String) throws {
        if state.withLock({ $0.failing.contains(call) }) { throw FakeError("no space left on device") }
    }

    package func run(
        _ command: String, on name: String, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        if command == "sudo -n sh -s" {
            try failIfAsked("logins")
            state.withLock { $0.logins.append(name) }
            return CommandResult(status: 0)
        }
        // No shell runs the command, so its options would only be in the way.
        let typed = String(command.trimmingPrefix("\(HostSession.strictness); "))
        record("\(name)$ \(typed)")
        let result = try await onMachine(name, typed)
        if result.succeeded { state.withLock { $0.journals[name, default: []].append(typed) } }
        output(.standardOutput, result.standardOutput)
        output(.standardError, result.standardError)
        return result
    }

    package var hostVariables: [String: String] { [:] }

    package func runOnHost(
        _ command: String, directory: URL, environment: LabEnvironment, input: Data?, timeout: Duration,
        output: @escaping OutputHandler
    ) async throws -> CommandResult {
        let script = try environment["LAB_COMMAND"].map { try String(contentsOfFile: $0, encoding: .utf8) }
        let typed = script ?? environment["LAB_URL"] ?? command
        record("$ \(typed)")
        let result: CommandResult
        if let onHost {
            result = try await onHost(typed)
        } else {
            result = try await Self.bash(command, directory, environment, input, user: state.withLock { $0.userEnvironment })
        }
        output(.standardOutput, result.standardOutput)
        output(.standardError, result.standardError)
        return result
    }

    package func sshConfiguration(of name: String) async throws -> String { "Host \(name)" }

    package func standInNotice(for order: ImageOrder) async -> String? { nil }

    package func standInNotice(about machines: [String]) -> String? { nil }

    package func prefetch(_ image: String, for lab: String, order: ImageOrder, access: RegistryAccess) async throws -> String? {
        record("prefetch \(image)")
        return nil
    }

    package func version(ofImage image: String, for lab: String, order: ImageOrder, access: RegistryAccess) async throws
        -> String?
    {
        state.withLock { $0.publishedImages[image] }
    }

    package func close(network: String, of members: [String], with policy: NetworkPolicy) async throws {
        try failIfAsked("verify")
        state.withLock { $0.policies[network] = policy }
        try store.withLock { $0 }?.save(policy, of: network)
    }

    package func verify(network: String) async throws { try failIfAsked("verify") }

    package func open(network: String) async throws {
        state.withLock { $0.policies[network] = nil }
        if let folder = store.withLock({ $0 })?.folder(ofClosedNetwork: network) {
            try FileManager.default.removeItem(at: folder)
        }
    }

    package func refusals(in network: String, since: Date) async throws -> Set<Refusal> { state.withLock { $0.refusals } }

    package func revive(_ name: String) async throws -> Bool { false }

    package var parking: (any MachineParking)? { state.withLock { $0.parking } }

    package var processor: String? { state.withLock { $0.processor } }

    package func loadImages(_ archive: URL, for lab: String?) async throws -> [LoadedImage] {
        record("load \(archive.lastPathComponent)")
        return [LoadedImage(name: "shop:dev")]
    }

    package func directAddresses() async -> [String] {
        ["192.168.99.0/24"] + state.withLock { $0.machines.values.compactMap(\.address).sorted() }
    }

    package func environment(of name: String) async throws -> [String: String] {
        let url = state.withLock { $0.machines[name]?.url } ?? ""
        return [
            "DOCKER_TLS_VERIFY": "1", "DOCKER_HOST": url, "DOCKER_CERT_PATH": "\(certificates)/\(name)",
            "DOCKER_MACHINE_NAME": name,
        ]
    }

    package func shell(on name: String, asRoot: Bool) async throws -> Int32 { 0 }

    package func fetch(_ system: SystemSource, log: @escaping @Sendable (String) -> Void) async throws {}

    package func consoleTail(of name: String) async -> String? { "\(name) login:" }

    package func swarm(of name: String) async throws -> any SwarmClient {
        guard let machine = state.withLock({ $0.machines[name] }), machine.state == .running else {
            throw FakeError("Host is not running")
        }
        guard !state.withLock({ $0.unresponsive.contains(name) }) else { throw FakeError("No route to host") }
        try await state.withLock { $0.beforeConnection }()
        return FakeSwarmControl(name: name, address: machine.address ?? "", swarms: swarms)
    }

    package static func bash(
        _ command: String, _ directory: URL, _ environment: LabEnvironment, _ input: Data?, user: [String: String]? = nil
    ) async throws -> CommandResult {
        var bash = Processes.Command("bash", ["-c", command])
        (bash.directory, bash.environment, bash.input) = (directory, environment.changes, input)
        if let user {
            bash.inheritsEnvironment = false
            bash.environment.merge(user.mapValues { $0 }) { own, _ in own }
        }
        // Tests of interruptions need a command that finishes.
        return try await Task.detached { [bash] in try await bash.run() }.value
    }
}

extension CommandResult {
    package init(status: Int32 = 0, stdout: String, stderr: String = "") {
        self.init(status: status, standardOutput: Data(stdout.utf8), standardError: Data(stderr.utf8))
    }
}
