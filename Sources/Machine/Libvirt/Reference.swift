/// A domain, network, pool or volume that stays usable when its ``Connection`` is renewed.
final class Reference: @unchecked Sendable {
    /// The functions of libvirt for one kind of object.
    struct Kind {
        let connection: (OpaquePointer) -> OpaquePointer?
        /// Finds an object on a connection by its UUID or key.
        let lookUp: (OpaquePointer, String) -> OpaquePointer?
        let free: (OpaquePointer) -> CInt
    }

    let connection: Connection
    private let kind: Kind
    private let key: String
    private let handles: Handles

    /// Takes ownership of the handle.
    init(owning handle: OpaquePointer, key: String, kind: Kind, on connection: Connection) {
        self.connection = connection
        self.kind = kind
        self.key = key
        handles = Handles(handle, free: kind.free)
    }

    /// The handle on the present connection. Throws if the object has gone while the daemon was away.
    var handle: OpaquePointer {
        get throws(LibvirtError) {
            let present = connection.handle
            var failure: LibvirtError?
            let newest = handles.newest { handle in
                guard kind.connection(handle) != present else { return nil }
                let found = kind.lookUp(present, key)
                if found == nil { failure = .last("find \(key) again") }
                return found
            }
            if let failure { throw failure }
            return newest
        }
    }
}
