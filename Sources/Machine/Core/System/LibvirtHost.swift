import Foundation
import Libvirt
import MachineHost
import MachineModel
import Processes
import Synchronization

/// A connection to libvirt, opened on first use and shared.
final class LibvirtHost: Sendable {
    /// The URI of libvirt's driver for containers.
    static let containerURI = "lxc:///system"

    let requestedURI: String?
    private let opened = Mutex<Connection?>(nil)

    init(uri: String?) { self.requestedURI = uri }

    /// The connection's URI. Defaults to `qemu:///system`, because libvirt's own default for unprivileged users has no networks.
    var uri: String {
        requestedURI ?? ProcessInfo.processInfo.environment["LIBVIRT_DEFAULT_URI"] ?? "qemu:///system"
    }

    /// The open connection. Blocks.
    ///
    /// - Throws: `MachineError.libvirtUnavailable` with a remedy.
    func connection() throws -> Connection {
        try opened.withLock { opened in
            do throws(LibvirtError) {
                if let opened { return opened }
                let connection = try Connection(uri: uri) { [uri] in
                    StandardStream.errors.write("Waiting for libvirt at \(uri)...\n")
                }
                opened = connection
                Self.keepAwake(connection)
                return connection
            } catch { throw Self.explain(error, uri: uri) }
        }
    }

    /// Makes a small call every ten seconds, as long as the connection is open.
    ///
    /// In libvirt 9.0, one thread does the input and output of all concurrent calls. It misses the wake-up of a new call that comes just
    /// before it waits (`virNetClientIOEventLoop`). That call then stays in the queue until the next one.
    private static func keepAwake(_ connection: Connection) {
        Thread.detachNewThread { [weak connection] in
            while connection != nil {
                Thread.sleep(forTimeInterval: 10)
                _ = try? connection?.libvirtVersion
            }
        }
    }

    /// Runs blocking libvirt calls outside Swift's thread pool.
    func perform<Result: Sendable>(_ body: @escaping @Sendable (Connection) throws -> Result) async throws -> Result {
        do {
            return try await blocking { [self] in try body(connection()) }
        } catch let error as LibvirtError where error.isDaemonAway { throw Self.explain(error, uri: uri) }
    }

    private static func explain(_ error: LibvirtError, uri: String) -> MachineError {
        let remedy =
            if error.code == .libraryMissing {
                // Laptops from which others are used have no libvirt.
                (PackageManager.current == .dnf
                    ? PackageManager.dnf.installation(of: "libvirt-daemon-kvm")
                    : PackageManager.apt.installation(of: "libvirt-daemon-system"))
                    + "  # or let another computer run your labs: lab host add USER@NAME"
            } else if error.isPermissionDenied {
                "sudo usermod --append --groups libvirt $USER  # then log in again"
            } else if uri == Self.containerURI, !FileManager.default.fileExists(atPath: "/run/libvirt/lxc") {
                // Debian and Fedora install this driver only on request.
                "\((PackageManager.current ?? .apt).installation(of: "libvirt-daemon-driver-lxc")) && "
                    + LibvirtDaemons.current.restart("virtlxcd")
            } else {
                LibvirtDaemons.current.start([
                    uri == Self.containerURI ? "virtlxcd" : "virtqemud", "virtnetworkd", "virtstoraged",
                ])
            }
        return .libvirtUnavailable("cannot connect to libvirt at \(uri): \(error.message)", remedy: remedy)
    }
}

/// The form in which libvirt runs on this host: one daemon (Debian, Ubuntu), or one for each driver (Fedora).
enum LibvirtDaemons {
    case one, several

    static let current: LibvirtDaemons = {
        let folders = ["/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"]
        func exists(_ unit: String) -> Bool { folders.contains { FileManager.default.fileExists(atPath: "\($0)/\(unit)") } }
        return !exists("libvirtd.service") && exists("virtqemud.service") ? .several : .one
    }()

    /// The command that starts the daemons of these drivers.
    func start(_ drivers: [String]) -> String {
        self == .one
            ? "sudo systemctl start libvirtd" : "sudo systemctl start \(drivers.map { "\($0).socket" }.joined(separator: " "))"
    }

    /// The command that makes libvirt notice a new driver, or a change of the host.
    func restart(_ driver: String) -> String {
        self == .one ? "sudo systemctl restart libvirtd" : "sudo systemctl restart \(driver).socket"
    }
}
