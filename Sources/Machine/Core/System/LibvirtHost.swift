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

    /// True if libvirt runs on this host.
    var isLocal: Bool {
        guard let scheme = uri.split(separator: ":").first, let parts = URLComponents(string: uri) else { return false }
        return !scheme.contains("+") && (parts.host ?? "").isEmpty || scheme.hasSuffix("+unix")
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
                Self.keepAwake(connection, uri: uri)
                return connection
            } catch { throw Self.explain(error, uri: uri) }
        }
    }

    /// Makes a small call every ten seconds, as long as the connection is open.
    ///
    /// In libvirt 9.0, one thread does the input and output of all concurrent calls. It misses the wake-up of a new call that comes just
    /// before it waits (`virNetClientIOEventLoop`). That call then stays in the queue until the next one.
    ///
    /// Calls to libvirt cannot time out, so this also tells the user when the daemon hangs. They continue once it is restarted.
    private static func keepAwake(_ connection: Connection, uri: String) {
        Thread.detachNewThread { [weak connection] in
            while connection != nil {
                Thread.sleep(forTimeInterval: 10)
                let notice = DispatchWorkItem {
                    let remedy = LibvirtDaemons.current.restart(uri == containerURI ? "virtlxcd" : "virtqemud")
                    StandardStream.errors.write("libvirt at \(uri) has not responded for a minute. To restart it: \(remedy)\n")
                }
                DispatchQueue.global().asyncAfter(deadline: .now() + 60, execute: notice)
                _ = try? connection?.libvirtVersion
                notice.cancel()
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
                PackageManager.installation(of: "libvirt-daemon-system", fedora: "libvirt-daemon-kvm")
                    + "  # or let another computer run your labs: lab host add USER@NAME"
            } else if error.isPermissionDenied {
                "sudo usermod --append --groups libvirt $USER  # then log in again"
            } else if uri == Self.containerURI, !FileManager.default.fileExists(atPath: "/run/libvirt/lxc") {
                // Debian and Fedora install this driver only on request.
                PackageManager.installation(of: "libvirt-daemon-driver-lxc", fedora: "libvirt-daemon-lxc") + " && "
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

    static let current = LibvirtDaemons(root: URL(filePath: "/"))

    /// Decides by the enabled units, because Fedora installs both forms, and starting one stops the other.
    init(root: URL) {
        func exists(_ path: String) -> Bool {
            ["etc", "usr/lib", "lib"].contains { folder in
                // The target of a link does not matter.
                (try? FileManager.default.attributesOfItem(atPath: root.appending(path: "\(folder)/systemd/system/\(path)").path))
                    != nil
            }
        }
        func isEnabled(_ daemon: String) -> Bool {
            exists("sockets.target.wants/\(daemon).socket") || exists("multi-user.target.wants/\(daemon).service")
        }
        let hasOnlyModularUnits = exists("virtqemud.service") && !exists("libvirtd.service")
        self = isEnabled("virtqemud") || hasOnlyModularUnits ? .several : .one
    }

    /// The command that starts the daemons of these drivers.
    func start(_ drivers: [String]) -> String {
        self == .one
            ? "sudo systemctl start libvirtd" : "sudo systemctl start \(drivers.map { "\($0).socket" }.joined(separator: " "))"
    }

    /// The command that makes libvirt notice a new driver, or a change of the host.
    func restart(_ driver: String) -> String {
        self == .one ? "sudo systemctl restart libvirtd" : "sudo systemctl restart \(driver).socket \(driver).service"
    }
}
