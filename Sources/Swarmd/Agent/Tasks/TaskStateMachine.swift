import DockerAPI
import SwarmModel

/// Decides on the next action for a task, and keeps its status. The state never moves backwards.
///
/// `TaskRunner` carries out the actions, and reports to `handle` what happens to the container.
struct TaskStateMachine: Sendable, Equatable {
    private(set) var status: TaskRecord.Status
    /// The state that managers want.
    var desired: TaskState
    private let now: @Sendable () -> Timestamp

    enum Action: Sendable, Equatable {
        /// Pull the image and create the container.
        case prepare
        /// Start the container and wait until it is healthy.
        case start
        /// Wait for the container to end.
        case watch
        /// Stop the container.
        case stop
        /// Wait until another state is desired.
        case wait
    }

    enum Event: Sendable {
        /// The container exists, but was never started.
        case created(container: String)
        /// The container runs, but its health check has not passed yet.
        case starting(container: String, pid: Int)
        /// The container runs, and is healthy.
        case running(container: String, pid: Int, ports: [PortConfig]?)
        /// The container's first process has ended, but its exit status is not known yet.
        case lostProcess(container: String)
        /// The container has ended by itself. `cause` tells more than the exit code.
        case exited(container: String, code: Int, cause: String?)
        /// The container was stopped on request, or never existed.
        case stopped(container: String?, code: Int?)
        /// An error ends the task.
        case failed(String)
    }

    init(_ status: TaskRecord.Status, desired: TaskState, now: @escaping @Sendable () -> Timestamp) {
        self.status = status
        self.desired = desired
        self.now = now
    }

    static func == (left: TaskStateMachine, right: TaskStateMachine) -> Bool {
        left.status == right.status && left.desired == right.desired
    }

    /// Advances the state as far as possible without an action, and returns the next action.
    mutating func advance() -> Action {
        if status.state.isTerminal { return .wait }
        if desired >= .shutdown { return .stop }
        move(to: .accepted, "accepted")
        move(to: .preparing, "preparing")
        if status.state == .ready, desired >= .running { move(to: .starting, "starting") }
        switch status.state {
        case .preparing: return .prepare
        case .ready: return .wait
        case .starting: return .start
        default: return .watch
        }
    }

    mutating func handle(_ event: Event) {
        switch event {
        case .created(let container):
            setContainer(container)
            move(to: .ready, "prepared")
        case .starting(let container, let pid):
            setContainer(container, pid: pid)
            move(to: .starting, "starting")
        case .running(let container, let pid, let ports):
            setContainer(container, pid: pid)
            status.ports = ports
            move(to: .running, "started")
        case .lostProcess(let container): setContainer(container)
        case .exited(let container, let code, let cause):
            guard !status.state.isTerminal else { return }
            setContainer(container, code: code)
            // A container that has ended must have run.
            move(to: .running, "started")
            if code == 0 {
                move(to: .complete, "finished")
            } else {
                fail("task: non-zero exit (\(code))" + (cause.map { ": \($0)" } ?? ""))
            }
        case .stopped(let container, let code):
            if let container { setContainer(container, code: code) }
            if !status.state.isTerminal { move(to: .shutdown, "shutdown") }
        case .failed(let error): fail(error)
        }
    }

    /// Ends the task: `rejected` before its start, `failed` afterwards.
    private mutating func fail(_ error: String) {
        guard !status.state.isTerminal else { return }
        status.error = error
        status.state = status.state < .starting ? .rejected : .failed
        status.timestamp = now()
    }

    private mutating func setContainer(_ id: String, pid: Int = 0, code: Int? = nil) {
        var container = status.container ?? SwarmTask.ContainerStatus()
        container.id = id
        container.pid = pid
        container.exitCode = code ?? container.exitCode ?? 0
        status.container = container
    }

    /// Changes the state, unless the task has reached it already.
    private mutating func move(to state: TaskState, _ message: String) {
        guard status.state < state else { return }
        status.state = state
        status.message = message
        status.error = ""
        status.timestamp = now()
    }
}
