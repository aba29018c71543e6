import Glibc
import Processes

/// The service manager that started this program, usually systemd: sd_notify(3).
enum ServiceManager {
    /// Returns true if systemd stops this program in order to start it again.
    static func isRestarting() async -> Bool {
        guard getenv("NOTIFY_SOCKET") != nil else { return false }
        var jobs = Command("systemctl", ["list-jobs", "--no-legend", "swarmd.service"])
        jobs.timeout = .seconds(5)
        return (try? await jobs.output())?.split(separator: " ").contains("restart") ?? false
    }

    static func notify(_ message: String) {
        guard let path = getenv("NOTIFY_SOCKET").map({ String(cString: $0) }), path.first == "/" || path.first == "@" else {
            return
        }
        let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        let bytes = Array(path.utf8)
        guard bytes.count < MemoryLayout.size(ofValue: address.sun_path) else { return }
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
        // A name that begins with @ is in the abstract namespace, marked by a zero byte.
        if bytes[0] == UInt8(ascii: "@") { address.sun_path.0 = 0 }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + bytes.count)
        withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                _ = sendto(descriptor, message, message.utf8.count, Int32(MSG_NOSIGNAL), $0, length)
            }
        }
    }
}
