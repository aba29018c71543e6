import Foundation
import Libvirt
import MachineHost
import MachineModel

/// The parts of the host on which a machine's saved memory depends.
struct HostPlatform: Codable, Sendable, Equatable {
    /// Saved memory that is about to be restored.
    struct SavedMemory: Sendable {
        /// The file with the platform that saved it. It is missing for memory that an earlier release saved.
        let record: URL
        let host: LibvirtHost
        /// The remedy if it cannot be restored, in the imperative.
        let remedy: String
    }

    // These three are nil for a remote host.
    var kernel: String?
    var processor: String?
    var microcode: String?
    var qemu: String?

    /// This host, without its QEMU.
    static var local: HostPlatform {
        let lines = String(kernelFile: "/proc/cpuinfo").split(separator: "\n")
        func value(of name: String) -> String? {
            lines.first { $0.hasPrefix(name) }?.split(separator: ":").last?.trimmingCharacters(in: .whitespaces)
        }
        let kernel = String(kernelFile: "/proc/sys/kernel/osrelease").trimmingCharacters(in: .whitespacesAndNewlines)
        return HostPlatform(kernel: kernel, processor: value(of: "model name"), microcode: value(of: "microcode"))
    }

    func write(to file: URL) throws {
        try MachineStore.makeFolder(file.deletingLastPathComponent())
        try JSONEncoder().encode(self).writePrivately(to: file)
    }

    /// Returns a phrase for each part that differs, such as `QEMU from 7.2.17 to 10.0.2`.
    func changes(since saved: HostPlatform) -> [String] {
        let parts = [
            ("the kernel", saved.kernel, kernel), ("the CPU", saved.processor, processor),
            ("the microcode", saved.microcode, microcode), ("QEMU", saved.qemu, qemu),
        ]
        return parts.compactMap { name, old, new in
            guard let old, let new, old != new else { return nil }
            return "\(name) from \(old) to \(new)"
        }
    }

    /// Runs `restore`. If it fails, adds to the error what has changed on the host since the memory was saved.
    static func explainingFailedRestore(from saved: [SavedMemory], _ restore: () async throws -> Void) async throws {
        do { try await restore() } catch {
            try Task.checkCancellation()
            for memory in saved {
                guard let old = try? JSONDecoder().decode(HostPlatform.self, from: Data(contentsOf: memory.record)),
                    let current = try? await memory.host.perform({ try HostPlatform(of: memory.host, $0) })
                else { continue }
                let changes = current.changes(since: old)
                guard !changes.isEmpty else { continue }
                throw MachineError.failed(
                    "\(error)\nThe host has changed since the memory was saved: \(changes.joined(separator: ", ")). "
                        + "Revert that update, or \(memory.remedy).")
            }
            throw error
        }
    }
}

extension HostPlatform {
    /// Blocks.
    init(of host: LibvirtHost, _ connection: Connection) throws {
        self = host.isLocal ? .local : HostPlatform()
        qemu = try connection.hypervisorVersion.description
    }
}
