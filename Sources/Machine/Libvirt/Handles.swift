import Foundation

/// The successive handles of one thing. All stay valid until the end, because other threads may still use a former one.
final class Handles: @unchecked Sendable {
    private let lock = NSLock()
    private let free: (OpaquePointer) -> CInt
    private var present: OpaquePointer
    private var former: [OpaquePointer] = []

    init(_ handle: OpaquePointer, free: @escaping (OpaquePointer) -> CInt) {
        present = handle
        self.free = free
    }

    deinit {
        for handle in former + [present] { _ = free(handle) }
    }

    /// - Parameter renew: returns a successor for the present handle, or nil to keep it. Other threads wait meanwhile.
    func newest(renew: (OpaquePointer) -> OpaquePointer?) -> OpaquePointer {
        lock.withLock {
            if let successor = renew(present) {
                former.append(present)
                present = successor
            }
            return present
        }
    }
}
