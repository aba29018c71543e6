/// The specified behavior of one object: a value with a version, on which updates depend.
struct Register: Hashable, Sendable {
    /// Nil if the object does not exist.
    var value: Int?
    /// The lowest possible version. The swarm itself also raises versions, for example when a node's state changes.
    var version: UInt64 = 0
    /// The lowest version that an update can be made from. That is `version`, unless versions raised by the swarm leave earlier
    /// ones valid.
    private var base: UInt64 = 0
    private let keepsBase: Bool

    /// - Parameter keepsBase: whether clients may update each version since the value's last change, as with nodes.
    init(value: Int? = nil, keepsBase: Bool = false) {
        self.value = value
        self.keepsBase = keepsBase
    }

    /// Returns the state after an operation; nil if the operation is impossible in this state.
    func applying(_ action: Operation.Action) -> Register? {
        switch action {
        case .create(let new): value == nil ? changed(to: new, version: version) : nil
        case .update(let new, let from):
            value != nil && from ?? version >= base ? changed(to: new, version: max(version, from ?? version) + 1) : nil
        case .remove: value == nil ? nil : changed(to: nil, version: version)
        case .read(nil, _): value == nil ? self : nil
        case .read(let seen, let current): value == seen && current >= version ? raised(to: current) : nil
        }
    }

    private func changed(to value: Int?, version: UInt64) -> Register {
        var register = self
        (register.value, register.version, register.base) = (value, version, version)
        return register
    }

    private func raised(to version: UInt64) -> Register {
        var register = self
        register.version = version
        if !keepsBase { register.base = version }
        return register
    }
}
