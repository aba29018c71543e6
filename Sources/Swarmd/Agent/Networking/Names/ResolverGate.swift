import CSystemCalls
import Dispatch
import FoundationEssentials
import Glibc
import Synchronization

/// Holds the programs of a starting container at `/etc/resolv.conf` until its `NameRedirection` is in place.
///
/// Each start has a new network namespace, and the engine runs the container's program before anyone else can add a rule there. But
/// programs open this file before their first query, and fanotify(7) lets swarmd delay that. Other processes, such as the engine, pass
/// at once. If swarmd ends, the kernel lets all pass.
final class ResolverGate: Sendable {
    private struct Container {
        var file: String
        /// The first process of the last start that was redirected.
        var process = 0
        /// The kernel's descriptors of the held calls.
        var held: [Int32] = []
        var deadline: DispatchTime?
    }

    private struct State {
        var containers: [String: Container] = [:]
        /// Nil until it is needed, because a user can have only 128.
        var group: (descriptor: Int32, source: any DispatchSourceRead)?
    }

    private let state = Mutex(State())
    private let queue = DispatchQueue(label: "resolver-gate")
    private let timeout: Duration
    private let controlGroups: @Sendable (_ process: Int) -> String

    /// - Parameters:
    ///   - timeout: the time after which a held container continues without its redirection.
    ///   - controlGroups: returns those of a process, whose names contain its container's ID; an empty text if it has ended.
    init(timeout: Duration, controlGroups: @escaping @Sendable (_ process: Int) -> String = ResolverGate.controlGroups) {
        self.timeout = timeout
        self.controlGroups = controlGroups
    }

    deinit {
        state.withLock { state in
            for container in state.containers.keys { Self.release(container, in: &state) }
            state.group?.source.cancel()
        }
    }

    /// Lets the present start of a container pass, and holds its later ones.
    ///
    /// - Parameters:
    ///   - file: the engine's path of the container's `resolv.conf`.
    ///   - process: the container's first process, whose queries are redirected now; 0 if it does not run.
    func watch(_ container: String, file: String, process: Int) throws {
        try state.withLock { state in
            let group = try state.group ?? makeGroup()
            state.group = group
            // The engine writes the file in place, but not before the first start. All users must read it, whatever the umask is.
            if mknod(file, S_IFREG, 0) == 0 { chmod(file, 0o644) }
            guard fanotify_mark(group.descriptor, UInt32(FAN_MARK_ADD), UInt64(FAN_OPEN_PERM), AT_FDCWD, file) == 0 else {
                throw FileError(failed: "fanotify_mark")
            }
            state.containers[container, default: Container(file: file)].file = file
            // The caller may be late, and know only a former start.
            guard controlGroups(process).contains(container) else { return }
            state.containers[container]?.process = process
            Self.release(container, in: &state)
        }
    }

    /// Lets all starts of a container pass.
    func forget(_ container: String) { state.withLock { Self.forget(container, in: &$0) } }

    private static func forget(_ container: String, in state: inout State) {
        release(container, in: &state)
        guard let file = state.containers.removeValue(forKey: container)?.file, let group = state.group else { return }
        fanotify_mark(group.descriptor, UInt32(FAN_MARK_REMOVE), UInt64(FAN_OPEN_PERM), AT_FDCWD, file)
    }

    private static func release(_ container: String, in state: inout State) {
        guard let group = state.group else { return }
        for call in state.containers[container]?.held ?? [] { allow(call, in: group.descriptor) }
        state.containers[container]?.held = []
        state.containers[container]?.deadline = nil
    }

    private static func allow(_ call: Int32, in group: Int32) {
        var response = fanotify_response(fd: call, response: UInt32(FAN_ALLOW))
        write(group, &response, MemoryLayout.size(ofValue: response))
        close(call)
    }

    private func makeGroup() throws -> (descriptor: Int32, source: any DispatchSourceRead) {
        let group = fanotify_init(UInt32(FAN_CLASS_CONTENT | FAN_CLOEXEC | FAN_NONBLOCK), UInt32(O_RDONLY | O_CLOEXEC))
        guard group >= 0 else { throw FileError(failed: "fanotify_init") }
        let source = DispatchSource.makeReadSource(fileDescriptor: group, queue: queue)
        source.setEventHandler { [weak self] in
            var event = fanotify_event_metadata()
            while read(group, &event, MemoryLayout.size(ofValue: event)) > 0 {
                if self?.hold(event) != true { Self.allow(event.fd, in: group) }
            }
        }
        source.setCancelHandler { close(group) }
        source.resume()
        return (group, source)
    }

    /// Returns false if the call may continue at once.
    private func hold(_ event: fanotify_event_metadata) -> Bool {
        let groups = controlGroups(Int(event.pid))
        return state.withLock { state in
            guard let (id, container) = state.containers.first(where: { groups.contains($0.key) }),
                !controlGroups(container.process).contains(id)
            else { return false }
            let deadline = container.deadline ?? .now() + timeout / .seconds(1)
            state.containers[id]?.held.append(event.fd)
            state.containers[id]?.deadline = deadline
            queue.asyncAfter(deadline: deadline) { [weak self] in
                self?.state.withLock { if $0.containers[id]?.deadline == deadline { Self.forget(id, in: &$0) } }
            }
            return true
        }
    }

    static func controlGroups(of process: Int) -> String {
        (try? String(contentsOfFile: "/proc/\(process)/cgroup", encoding: .utf8)) ?? ""
    }
}
