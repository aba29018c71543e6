internal import CLibvirt
import Glibc

// libvirt's C functions report failure by -1 or NULL and store the reason in a thread-local variable. These helpers throw it
// immediately, before another call can overwrite it. They take the call as a closure, to repeat it on a new connection.

/// Repeats a call that has lost its connection. The handles that it uses connect again.
func repeating<Value>(_ call: () throws(LibvirtError) -> Value) throws(LibvirtError) -> Value {
    for _ in 1...2 {
        do { return try call() } catch {
            guard error.isDaemonAway else { throw error }
        }
    }
    return try call()
}

/// Throws if `status` is negative, and returns it otherwise. The call must be idempotent: for others, use `change` or `once`.
@discardableResult
func check(_ status: @autoclosure () throws(LibvirtError) -> CInt, _ operation: @autoclosure () -> String) throws(LibvirtError)
    -> CInt
{
    try repeating { () throws(LibvirtError) in
        let status = try status()
        guard status >= 0 else { throw LibvirtError.last(operation()) }
        return status
    }
}

/// Makes a call that changes a state. If it has to be repeated, the first attempt may have made the change already.
///
/// - Parameter done: the errors with which libvirt refuses a change that is in force.
func change(
    _ status: @autoclosure () throws(LibvirtError) -> CInt, done: [LibvirtError.Code], _ operation: @autoclosure () -> String
) throws(LibvirtError) {
    var attempts = 0
    do {
        try repeating { () throws(LibvirtError) in
            attempts += 1
            guard try status() >= 0 else { throw LibvirtError.last(operation()) }
        }
    } catch {
        guard attempts > 1, done.contains(error.code) else { throw error }
    }
}

/// Makes a call that must take effect only once, although its reply may be lost with the connection.
///
/// - Parameter recover: runs before each retry. It returns the result of an attempt that has taken effect, or nil to try again.
func once<Value>(
    _ call: () throws(LibvirtError) -> Value, recover: () throws(LibvirtError) -> Value?
) throws(LibvirtError) -> Value {
    var isRetry = false
    return try repeating { () throws(LibvirtError) in
        if isRetry, let result = try recover() { return result }
        isRetry = true
        return try call()
    }
}

/// Throws if `status` is negative, without a retry.
func require(_ status: CInt, _ operation: String) throws(LibvirtError) {
    guard status >= 0 else { throw .last(operation) }
}

/// Throws if libvirt returned no handle, without a retry.
func require(_ handle: OpaquePointer?, _ operation: String) throws(LibvirtError) -> OpaquePointer {
    guard let handle else { throw .last(operation) }
    return handle
}

/// Converts the result of a predicate: 1, 0 or -1.
func checkBool(_ status: @autoclosure () throws(LibvirtError) -> CInt, _ operation: @autoclosure () -> String)
    throws(LibvirtError) -> Bool
{
    try check(status(), operation()) > 0
}

/// Throws if libvirt returned no handle.
func checkHandle<Handle>(_ handle: @autoclosure () throws(LibvirtError) -> Handle?, _ operation: @autoclosure () -> String)
    throws(LibvirtError)
    -> Handle
{
    try repeating { () throws(LibvirtError) in
        guard let handle = try handle() else { throw LibvirtError.last(operation()) }
        return handle
    }
}

/// Returns the handle of a lookup, or nil if libvirt reports the code `missing`.
func lookUp(
    _ handle: @autoclosure () throws(LibvirtError) -> OpaquePointer?, missing: LibvirtError.Code,
    _ operation: @autoclosure () -> String
) throws(LibvirtError) -> OpaquePointer? {
    do {
        let found: OpaquePointer = try checkHandle(handle(), operation())
        return found
    } catch {
        guard error.code == missing else { throw error }
        return nil
    }
}

/// Copies a string that the caller has to free.
func ownedString(
    _ call: @autoclosure () throws(LibvirtError) -> UnsafeMutablePointer<CChar>?, _ operation: @autoclosure () -> String
) throws(LibvirtError) -> String {
    let text: UnsafeMutablePointer<CChar> = try checkHandle(call(), operation())
    defer { free(text) }
    return String(cString: text)
}

/// Copies a string that libvirt continues to own.
func borrowedString(_ text: UnsafePointer<CChar>?, _ operation: @autoclosure () -> String) throws(LibvirtError) -> String {
    guard let text else { throw LibvirtError.last(operation()) }
    return String(cString: text)
}

/// Calls one of the `virConnectListAll…` functions and returns the handles, which the caller has to free.
func ownedHandles(
    _ operation: @autoclosure () -> String,
    _ list: (UnsafeMutablePointer<UnsafeMutablePointer<OpaquePointer?>?>) throws(LibvirtError) -> CInt
) throws(LibvirtError) -> [OpaquePointer] {
    var array: UnsafeMutablePointer<OpaquePointer?>?
    let count = try check(list(&array), operation())
    defer { free(array) }
    return UnsafeBufferPointer(start: array, count: Int(count)).compactMap { $0 }
}

/// Reads the name and UUID of a domain, network or storage pool. Frees the handle if that fails, because an initializer that throws
/// does not run `deinit`.
func identity(
    of handle: OpaquePointer, _ noun: String, name: (OpaquePointer) -> UnsafePointer<CChar>?,
    uuid: (OpaquePointer, UnsafeMutablePointer<CChar>) -> CInt, free: (OpaquePointer) -> CInt
) throws(LibvirtError) -> (name: String, uuid: String) {
    do {
        let name = try borrowedString(name(handle), "read a \(noun)'s name")
        var text = [CChar](repeating: 0, count: Int(VIR_UUID_STRING_BUFLEN))
        try check(uuid(handle, &text), "read a \(noun)'s UUID")
        return (name, String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self))
    } catch {
        _ = free(handle)
        throw error
    }
}

/// The impact flags of most calls (`VIR_DOMAIN_AFFECT_LIVE` is 1, `…_CONFIG` is 2, for networks too).
func impact(live: Bool, config: Bool) -> UInt32 {
    (live ? VIR_DOMAIN_AFFECT_LIVE.rawValue : 0) | (config ? VIR_DOMAIN_AFFECT_CONFIG.rawValue : 0)
}
