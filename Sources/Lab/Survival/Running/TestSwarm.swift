import Basics
import DockerAPI
import Foundation
import LabCompose
import LabCore
import LabFile
import MachineHost
import Processes

/// Machines that run one trial after the other.
actor TestSwarm: TrialSwarm {
    private enum Condition {
        /// The machines do not exist, or an error has left them in an unknown state.
        case missing
        case new
        /// The stack is deployed.
        case used
        /// The machines have had a fault, too.
        case harmed
    }

    nonisolated let lab: Workspace
    private let stack: Stack
    private let former: Stack?
    private let storage: NodeStorage
    private let layout: Layout
    private let options: BuildOptions
    private let timeout: Duration
    /// The stack with the images of this swarm's registry.
    private var prepared: Stack?
    private var preparedFormer: Stack?
    private var condition = Condition.missing
    /// The last deployment, and the nodes as it needs them.
    private var current: (deployment: Deployment, layout: Layout)?
    /// The same for the checkpoint of virtual machines with the unchanged stack.
    private var saved: (deployment: Deployment, layout: Layout)?

    private static let checkpointName = "deployed"

    var productionAdvice: String? { prepared?.productionAdvice }

    /// - Parameter timeout: for the services to start.
    init(
        _ lab: Workspace, stack: Stack, former: Stack?, storage: NodeStorage, layout: Layout, options: BuildOptions,
        timeout: Duration
    ) {
        (self.former, self.storage) = (former, storage)
        (self.lab, self.stack, self.layout, self.options, self.timeout) = (lab, stack, layout, options, timeout)
    }

    /// Creates the machines, and gives them the images, so that no figure includes a download.
    ///
    /// - Returns: the stack with the builds of this computer.
    @discardableResult
    func create() async throws -> Stack {
        // Only the first time has news for the user.
        let lab = prepared == nil ? lab : lab.quiet
        saved = nil
        let isUp = try lab.store.load(lab.name) != nil
        try await LabBuilder(lab, options: options).reach(.start, from: isUp ? .newMachines : .current)
        let stack =
            if let prepared { prepared } else {
                try await StackDeployment(lab, stack: stack, timeout: timeout).prepare(on: layout.leader)
            }
        prepared = stack
        if let former, preparedFormer == nil {
            preparedFormer = try await StackDeployment(lab, stack: former, timeout: timeout).prepare(on: layout.leader)
        }
        let images = Set(stack.images + (preparedFormer?.images ?? [])).sorted()
        for (index, image) in images.enumerated() {
            lab.events(.machine("images", "pulling \(image.prefix { $0 != "@" }) (\(index + 1) of \(images.count))"))
            // The services report missing images.
            try await onAllNodes("docker pull --quiet -- \(ShellWord.quote(image)) || :")
        }
        lab.events(.machineDone("images", "pulled \(images.count.counted("image"))"))
        if lab.capabilities.savesMemory { try await ResetPoints(lab.quiet).saveStart() }
        condition = .new
        return stack
    }

    func deploy(for round: Round?, with changes: StackOverride) async throws -> Deployment {
        let trial = round?.first
        // The files on a file server would not return with the machines.
        let isSavable =
            lab.capabilities.savesMemory && storage.remoteVolumes.isEmpty && changes == StackOverride()
            && trial?.changesRelease != true
        let placed: (deployment: Deployment, layout: Layout)
        if isSavable, condition != .missing, let saved {
            _ = try await SnapshotManager(lab.quiet, timeout: options.timeout).rewind(to: Self.checkpointName)
            placed = saved
        } else {
            placed = try await deployAnew(for: trial, with: changes)
            if isSavable, placed.deployment.status.isComplete {
                try await SnapshotManager(lab.quiet).create(Self.checkpointName, replaces: true)
                saved = placed
            }
        }
        current = placed
        condition = Self.condition(after: trial)
        return trial == nil ? placed.deployment : placed.deployment.quiet
    }

    func resume(for round: Round, with changes: StackOverride) async throws -> Deployment {
        guard let (deployment, layout) = current, condition != .missing else { throw LabError("the stack is not deployed") }
        let lab = lab.quiet
        if condition == .harmed { _ = try await MachineReconciler(lab, options: options).run() }
        try await label(layout, in: lab.fleet.engines.swarm(of: layout.leader), isOpen: true)
        condition = Self.condition(after: round.first)
        return deployment.quiet
    }

    private static func condition(after trial: Trial?) -> Condition {
        trial?.kind == .registry ? .missing : trial?.harmsMachines == true ? .harmed : .used
    }

    private func deployAnew(for trial: Trial?, with changes: StackOverride) async throws -> (
        deployment: Deployment, layout: Layout
    ) {
        let lab = trial == nil ? lab : lab.quiet
        var stack = try await reset(needsLeader: trial?.node != nil)
        condition = .used
        stack.apply(changes)
        let services = ServiceOutline.all(in: stack)
        var layout = layout
        layout.place(services)
        var former = trial?.changesRelease == true ? preparedFormer : nil
        former?.apply(changes)
        if let former { layout.place(ServiceOutline.all(in: former)) }
        let additions = StackOverride([layout.override, ProbeSearch.directPorts(for: services)])
        stack.apply(additions)
        former?.apply(additions)
        let first = former ?? stack

        if let script = storage.script { try await onAllNodes(script) }
        let swarm = try await lab.fleet.engines.swarm(of: layout.leader)
        try await label(layout, in: swarm, isOpen: false)
        try await StackDeployment(lab, stack: first, timeout: timeout).submit(first, on: layout.leader, anew: true)
        try await waitForPlaces(in: swarm)
        try await label(layout, in: swarm, isOpen: true)
        var wait = ServiceWait(lab, for: .stack(stack.name), timeout: timeout)
        wait.secrets = stack.secrets
        if let former { wait.secrets.add(former.secrets) }
        wait.hasProbation = trial == nil
        let status = try await wait.run()
        if trial != nil, let failed = status.services.first(where: { !$0.isComplete }) {
            throw LabError(
                "\(failed.name)\(former == nil ? "" : " of the former release") does not start: \(failed.reason ?? "")")
        }
        return (Deployment(lab: lab, status: status, stack: stack, former: former), layout)
    }

    func discard() { condition = .missing }

    func removeMachines() async throws {
        try await forEachConcurrently(layout.nodes.map(\.name), limit: options.parallel) { [lab] in
            try await lab.fleet.lifecycle.remove($0)
        }
    }

    /// Returns the machines to an empty swarm. Virtual machines rewind. Light ones are cleared, which is faster than a restart.
    ///
    /// - Parameter needsLeader: true if it matters which manager leads.
    private func reset(needsLeader: Bool) async throws -> Stack {
        guard let prepared, condition != .missing else { return try await create() }
        guard condition != .new else { return prepared }
        let lab = lab.quiet
        guard !lab.capabilities.savesMemory else {
            var options = options
            options.recoveryTimeout = options.timeout
            try await LabBuilder(lab, options: options).reach(.start, from: .resetPoint(fallsBack: false))
            return prepared
        }
        let manager = try await lab.answeringManager(within: .seconds(60))
        try await StackDeployment(lab, stack: prepared, timeout: timeout).removeEarlier(on: manager)
        if condition == .harmed { _ = try await MachineReconciler(lab, options: options).run() }
        if needsLeader, try await leader() != layout.leader {
            // The only manager has to lead. The others then get their role back.
            let others = layout.nodes.filter { $0.isManager && $0.name != layout.leader }.map(\.name)
            _ = try await RoleChange(lab, to: .worker, timeout: .seconds(30)).run(others)
            _ = try await MachineReconciler(lab, options: options).run()
            guard try await leader() == layout.leader else { return try await create() }
        }
        try await onAllNodes(ShellScript(PackageResources.clear_node_sh).text)
        return prepared
    }

    private func leader() async throws -> String? {
        try await lab.fleet.engines.swarm(of: layout.leader).nodes().first(where: \.isLeader)?.hostname
    }

    private func onAllNodes(_ script: String) async throws {
        try await forEachConcurrently(layout.nodes.map(\.name), limit: 8) { [lab] in
            _ = try await lab.output(of: script, on: $0, timeout: .seconds(1800))
        }
    }

    private func label(_ layout: Layout, in swarm: any SwarmClient, isOpen: Bool) async throws {
        for node in try await swarm.nodes() {
            guard let planned = layout.nodes.first(where: { $0.name == node.hostname }) else { continue }
            let labels = layout.labels(of: planned, isOpen: isOpen)
            try await swarm.updateNode(node.id) { ($0.labels, $0.availability) = (labels, "active") }
        }
    }

    /// Waits until each task has a node, or the swarm has found none among the planned ones.
    private func waitForPlaces(in swarm: any SwarmClient) async throws {
        var polling = Polling(within: .seconds(30), every: .milliseconds(200))
        let wanted = try await swarm.services().compactMap { service in
            service.spec.mode?.replicated.map { (service.id, Int(clamping: $0.replicas ?? 1)) }
        }
        repeat {
            let decided = try await swarm.tasks().filter { $0.nodeID?.isEmpty == false || $0.isBlocked }
            if wanted.allSatisfy({ id, count in decided.count { $0.serviceID == id } >= count }) { return }
        } while try await polling.next()
    }
}

extension Workspace {
    /// Runs a script with bash on a machine, and returns the lines of its output.
    ///
    /// - Throws: ``LabError`` if it fails.
    func output(of script: String, on machine: String, asRoot: Bool = false, timeout: Duration = .seconds(120)) async throws
        -> [String]
    {
        let shell = asRoot ? "sudo bash" : "bash"
        let result = try await fleet.shells.run(
            shell, on: machine, input: Data(script.utf8), timeout: timeout, output: { _, _ in })
        guard result.succeeded else {
            throw LabError(
                "\(machine): \(result.errorText.nonEmptyLines.last?.truncated(to: 300) ?? "a command ended with \(result.status)")"
            )
        }
        return result.text.nonEmptyLines
    }
}
