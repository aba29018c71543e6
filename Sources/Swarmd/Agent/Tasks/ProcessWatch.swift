import CSystemCalls
import Dispatch
import Glibc

/// Reports the end of a container's first process, for as long as the watch exists.
///
/// The engine's event comes only after it has taken the container's networks down, which takes seconds on a slow node.
final class ProcessWatch {
    private let source: any DispatchSourceRead

    /// Returns nil if the process is not, or no longer, the container's, or if the kernel cannot watch it.
    init?(_ process: Int, of container: String, ended: @escaping @Sendable () -> Void) {
        let descriptor = pidfd_open(Int32(clamping: process), 0)
        guard descriptor >= 0 else { return nil }
        guard ResolverGate.controlGroups(of: process).contains(container) else {
            close(descriptor)
            return nil
        }
        source = DispatchSource.makeReadSource(fileDescriptor: descriptor, queue: .global())
        source.setEventHandler { [source] in
            source.cancel()
            ended()
        }
        source.setCancelHandler { close(descriptor) }
        source.resume()
    }

    deinit { source.cancel() }
}
