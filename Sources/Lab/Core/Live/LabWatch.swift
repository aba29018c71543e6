import DockerAPI
import Foundation
import MachineHost
import Synchronization

/// Watches the machines of a lab and their swarm.
///
/// The machines' engines report containers that start and end, and managers report changes of the swarm. Either makes `LabWatch` read the
/// swarm again. Only the machines themselves are polled: nothing reports a power failure.
public struct LabWatch: Sendable {
    let lab: Workspace

    public init(_ lab: Workspace) { self.lab = lab }

    private static let pause = Duration.milliseconds(100)
    /// Swarms without events are read this often, because not every state of a task causes one.
    private static let maxSilence = Duration.seconds(5)
    /// The time after a change in which more are likely.
    private static let restlessness = Duration.seconds(2)

    /// Calls `publish` with every new state until the task is cancelled.
    public func run(_ publish: (SwarmState) async -> Void) async throws {
        var view = SwarmState(lab.topology)
        let bell = Bell()
        var listeners: [String: Task<Void, Never>] = [:]
        defer { for listener in listeners.values { listener.cancel() } }
        var (lastChange, nextMachines, nextSwarm) = (Instant.now, Instant.now, Instant.now)
        var pausedUntil = Instant.now
        while true {
            var old = view
            if Instant.now >= nextMachines {
                let start = Instant.now
                try await update(&view)
                nextMachines = start + max(.milliseconds(500), start.elapsed * 20)
            }
            let running = view.machines.filter { $0.machine?.state == .running }.map(\.name)
            for (name, listener) in listeners where !running.contains(name) {
                listener.cancel()
                listeners[name] = nil
            }
            for name in running where listeners[name] == nil { listeners[name] = listen(to: name, bell) }
            if view.machines != old.machines { bell.ring() }
            // The failure of a machine may be the reason why the swarm will not answer.
            if view != old, old.machines.contains(where: { $0.machine != nil }) {
                (old, lastChange) = (view, .now)
                await publish(view)
            }
            // An emulated manager answers slowly, and needs its processor for other things.
            if Instant.now >= pausedUntil, bell.hasRung() || Instant.now >= nextSwarm {
                let start = Instant.now
                guard let new = try await withSwarm(view, running) else {
                    nextMachines = .now
                    continue
                }
                view = new
                let rest = start.elapsed * 5
                pausedUntil = .now + (lab.capabilities.mayBeEmulated ? rest : min(rest, Self.pause))
                let isRestless = view.isChanging || start - lastChange < Self.restlessness
                nextSwarm =
                    start + (isRestless ? max(.milliseconds(250), start.elapsed * 10) : Self.maxSilence)
            }
            if view != old {
                lastChange = .now
                await publish(view)
            }
            try await Time.sleep(for: Self.pause)
        }
    }

    private func update(_ view: inout SwarmState) async throws {
        let present = try await lab.machines()
        for index in view.machines.indices {
            view.machines[index].machine = present.first { $0.name == view.machines[index].name }
        }
    }

    /// Returns the view with the present swarm; nil if a machine starts or stops while the managers keep it waiting.
    private func withSwarm(_ view: SwarmState, _ running: [String]) async throws -> SwarmState? {
        try await withThrowingTaskGroup(of: SwarmState?.self) { group in
            group.addTask {
                var view = view
                await updateSwarm(&view, running)
                return view
            }
            group.addTask {
                var new = view
                while new.machines.map(\.machine?.state) == view.machines.map(\.machine?.state) {
                    try await Time.sleep(for: .seconds(2))
                    try await update(&new)
                }
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }

    /// Reads the swarm from the first manager that answers. Without one, keeps the last known objects.
    private func updateSwarm(_ view: inout SwarmState, _ running: [String]) async {
        let managers = view.machines.filter { $0.role == .manager }.map(\.name)
        // Of several swarms, that of the first machine is probably the one that a lesson is about.
        let first = running.prefix(1).filter { name in view.machines.contains { $0.name == name && $0.node == nil } }
        let others = running.filter { !first.contains($0) }
        let order = first + others.filter(managers.contains) + others.filter { !managers.contains($0) }
        var state = running.isEmpty ? view.status : SwarmState.Status.none
        if running.isEmpty, view.machines.contains(where: { $0.node != nil }) { state = .unreachable }
        for name in order {
            do {
                let swarm = try await lab.fleet.engines.swarm(of: name)
                // A manager that hangs accepts requests, and never answers.
                let (nodes, services, tasks) = try await withTimeout(.seconds(15)) {
                    async let nodes = swarm.nodes()
                    async let services = swarm.services()
                    async let tasks = swarm.tasks()
                    return try await (nodes, services, tasks)
                }
                view.assign(nodes)
                view.services = services.sorted { ($0.spec.name ?? "") < ($1.spec.name ?? "") }
                view.tasks = SwarmState.current(tasks).sorted { $0.id < $1.id }
                view.status = .ready
                return await findOtherSwarms(&view, running)
            } catch  where DockerFailure(error) == .noLeader {
                state = .withoutQuorum
            } catch  where [.worker, .locked].contains(DockerFailure(error)) {
                if state == .none { state = .unreachable }
            } catch is APIError {
                // The machine is in no swarm.
            } catch {
                // The machine may be starting, or a manager that is cut off.
                if state == .none, managers.contains(name), view.status != .none { state = .unreachable }
            }
        }
        if state == .none {
            view.assign([])
            (view.services, view.tasks) = ([], [])
        }
        view.status = state
    }

    /// Notes the state of machines that the swarm does not know, because they may have one of their own.
    private func findOtherSwarms(_ view: inout SwarmState, _ running: [String]) async {
        let outside = view.machines.filter { $0.node == nil && running.contains($0.name) }.map(\.name)
        let states = await lab.fleet.engines.ask(outside) { client in
            try await withTimeout(.seconds(1)) { try await client.availability() ?? "" }
        }
        for index in view.machines.indices { view.machines[index].swarm = states[view.machines[index].name] }
    }

    private func listen(to machine: String, _ bell: Bell) -> Task<Void, Never> {
        Task { [lab] in
            while !Task.isCancelled {
                try? await lab.fleet.engines.swarm(of: machine).follow { bell.ring() }
                bell.ring()
                try? await Time.sleep(for: .seconds(1))
            }
        }
    }

    private final class Bell: Sendable {
        private let isRinging = Mutex(true)
        func ring() { isRinging.withLock { $0 = true } }
        func hasRung() -> Bool {
            isRinging.withLock { ringing in
                defer { ringing = false }
                return ringing
            }
        }
    }
}
