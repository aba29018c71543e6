import LabCore
import LabFile

/// Changes the machines of a lab for people at its page.
actor PageControl {
    enum Command: Sendable, Equatable {
        /// Cuts the power.
        case kill(String)
        case start(String)
        /// Moves all tasks to other nodes.
        case drain(String)
        case activate(String)
        /// Cuts all connections to the other machines.
        case cut(String)
        case pause(String)
        case stall(String)
        case restore(String, checkpoint: String)
        /// Ends all faults.
        case heal
        case checkpoint(String)
        case rewind(String)
    }

    /// The state of commands, for the page.
    struct Status: Encodable, Sendable, Equatable {
        /// The commands in progress.
        var busy: [String] = []
        /// Why the last command failed.
        var error: String?
        /// Machines without connections to others.
        var cut: [String] = []
        /// Machines whose disks hang.
        var stalled: [String] = []
        var hasFaults = false
        var checkpoints: [String] = []
    }

    private let lab: Workspace
    private let maxCheckpoints: Int
    private let publish: @Sendable (Status) async -> Void
    private var status = Status()

    /// - Parameter maxCheckpoints: the checkpoints that people may have. Each takes as much disk space as the machines use memory.
    init(_ lab: Workspace, maxCheckpoints: Int = .max, publish: @escaping @Sendable (Status) async -> Void) {
        self.lab = lab
        self.maxCheckpoints = maxCheckpoints
        self.publish = publish
    }

    /// Updates the parts that change without a command.
    func refresh() async {
        do {
            let faults = try FaultList(lab).all().map(\.fault)
            status.cut = Set(faults.filter { $0.verb == .cut }.flatMap(\.machines)).sorted()
            status.stalled = Set(faults.filter { $0.verb == .stall }.flatMap(\.machines)).sorted()
            status.hasFaults = faults.contains { $0.verb == .cut || $0.hold != nil }
        } catch { status.error = "\(error)" }
        let checkpoints = lab.topology.isExam ? [] : (try? SnapshotManager(lab).checkpoints()) ?? []
        // A lesson on light machines has one for each exercise, which only its undo should use.
        let hidesSteps = lab.topology.isLesson && !lab.capabilities.savesMemory
        status.checkpoints = checkpoints.filter { !hidesSteps || $0.kind != .step }.map(\.name)
        await publish(status)
    }

    func perform(_ command: Command) async {
        let name = "\(command)"
        guard !status.busy.contains(name), name.utf8.count < 200 else { return }
        status.busy.append(name)
        status.error = nil
        await publish(status)
        do { try await run(command) } catch { status.error = "\(error)" }
        status.busy.removeAll { $0 == name }
        await refresh()
    }

    private func run(_ command: Command) async throws {
        switch command {
        // A rewind to the time before a puzzle would solve it.
        case .checkpoint where lab.topology.isExam, .rewind where lab.topology.isExam:
            throw LabError("an exam has no checkpoints; to start an exercise again, undo it")
        case .kill(let name): try await Fault(.kill, [known(name)]).apply(to: lab)
        case .start(let name): try await Fault(.start, [known(name)]).apply(to: lab)
        case .drain(let name): try await setAvailability("drain", of: name)
        case .activate(let name): try await setAvailability("active", of: name)
        case .cut(let name): try await Fault(.cut, [known(name)]).apply(to: lab)
        case .pause(let name): try await Fault(.pause, [known(name)], [.time: "1m"]).apply(to: lab)
        case .stall(let name): try await Fault(.stall, [known(name)], [.time: "1m"]).apply(to: lab)
        case .restore(let name, let checkpoint):
            try await Fault(.restore, [known(name)], [.checkpoint: checkpoint]).apply(to: lab)
        case .heal: try await FaultList(lab).heal()
        case .checkpoint(let name):
            let lock = try lab.store.lock(lab.name)
            defer { lock.release() }
            guard try SnapshotManager(lab).checkpoints().count < maxCheckpoints else {
                throw LabError("this lab has \(maxCheckpoints) checkpoints already, and its host has room for no more")
            }
            try await SnapshotManager(lab).create(name)
        case .rewind(let name):
            let lock = try lab.store.lock(lab.name)
            defer { lock.release() }
            _ = try await SnapshotManager(lab).rewind(to: name)
        }
    }

    private func known(_ name: String) throws -> String {
        guard lab.topology.machine(name) != nil else { throw LabError("lab \"\(lab.name)\" has no machine \"\(name)\"") }
        return name
    }

    private func setAvailability(_ availability: String, of name: String) async throws {
        let observed = try await SwarmState.captureNodes(lab)
        guard let node = observed.machines.first(where: { $0.name == name })?.node else {
            throw LabError("\"\(name)\" is not a node of the swarm, or no manager answers")
        }
        for manager in observed.machines where manager.node?.isReachableManager ?? false {
            guard let swarm = try? await lab.fleet.engines.swarm(of: manager.name) else { continue }
            return try await swarm.updateNode(node.id) { $0.availability = availability }
        }
        throw LabError("no manager answers")
    }
}
