import DockerAPI
import SwarmModel
import SwiftProtobuf

/// A task's status as reported by its node.
public struct TaskReport: Sendable, Equatable {
    public var taskID: String
    public var status: TaskRecord.Status
    /// The present name of a standalone container. The engine may have chosen it, or the user changed it.
    public var containerName: String?

    public init(taskID: String, status: TaskRecord.Status, containerName: String? = nil) {
        self.taskID = taskID
        self.status = status
        self.containerName = containerName
    }

    public init(_ wire: WireTaskStatus) throws(MalformedMessage) {
        guard let state = TaskState.allCases.first(where: { $0.number == wire.state.rawValue }) else {
            throw MalformedMessage("the state of a task", wire.state.rawValue)
        }
        taskID = wire.taskID
        containerName = wire.containerName.isEmpty ? nil : wire.containerName.bounded(to: 255)
        status = TaskRecord.Status(
            state: state, timestamp: Timestamp(nanoseconds: max(0, wire.timestamp)),
            message: wire.message.bounded(to: Self.textLimit),
            error: wire.error.bounded(to: Self.textLimit),
            container: wire.hasContainer ? SwarmTask.ContainerStatus(wire.container) : nil,
            ports: wire.ports.isEmpty ? nil : try [PortConfig](wire.ports.prefix(Self.portLimit).map(\.bounded)))
    }

    private static let textLimit = 4096
    private static let portLimit = 1024

    public var wire: WireTaskStatus {
        .with {
            $0.taskID = taskID
            $0.state = WireTaskStatus.State(rawValue: status.state.number) ?? .new
            $0.timestamp = status.timestamp.nanoseconds
            $0.message = status.message
            $0.error = status.error
            if let container = status.container { $0.container = WireTaskStatus.Container(container) }
            $0.ports = (status.ports ?? []).map(WirePort.init)
            $0.containerName = containerName ?? ""
        }
    }
}

extension WirePort {
    /// The port with names of reasonable length.
    fileprivate var bounded: WirePort {
        var port = self
        if hasName { port.name = name.bounded(to: 255) }
        if hasProtocol { port.protocol = self.protocol.bounded(to: 16) }
        if hasMode { port.mode = mode.bounded(to: 16) }
        return port
    }
}

extension SwarmTask.ContainerStatus {
    fileprivate init(_ wire: WireTaskStatus.Container) {
        self.init(
            id: wire.hasID ? wire.id.bounded(to: 64) : nil, pid: wire.hasPid ? Int(wire.pid) : nil,
            exitCode: wire.hasExitCode ? Int(wire.exitCode) : nil)
    }
}

extension WireTaskStatus.Container {
    fileprivate init(_ container: SwarmTask.ContainerStatus) {
        self.init()
        if let id = container.id { self.id = id }
        if let pid = container.pid { self.pid = Int64(pid) }
        if let exitCode = container.exitCode { self.exitCode = Int64(exitCode) }
    }
}
