import Basics
import Foundation
import LabFile
import MachineHost

/// The hosts on which labs were created from this computer, in `<store>/hosts.json`.
public struct LabPlaces: Sendable {
    private let file: URL
    private let lock: URL

    /// - Parameter root: the machine store, by default `~/.docker/machine`.
    public init(root: URL) {
        file = root.appending(path: "hosts.json")
        lock = root.appending(path: ".hosts.lock")
    }

    /// - Parameter lab: its name, behind that of its instance: `job7/shop`.
    public func host(of lab: String) -> RemoteHost? { all()[lab].flatMap(RemoteHost.init) }

    /// All hosts with a lab, in alphabetical order.
    public var hosts: [RemoteHost] { Set(all().values).sorted().compactMap(RemoteHost.init) }

    /// - Parameter host: nil after the lab was removed.
    public func set(_ host: RemoteHost?, of lab: String) async throws {
        try await change { $0[lab] = host?.description }
    }

    /// Forgets the labs of a host.
    public func forget(_ host: RemoteHost) async throws {
        try await change { $0 = $0.filter { $0.value != host.description } }
    }

    private func change(_ body: (inout [String: String]) -> Void) async throws {
        // A lab that was interrupted has its place, too.
        let held = try await uninterrupted { [lock] in try await FileLock.acquire(lock) }
        defer { held.release() }
        let old = all()
        var places = old
        body(&places)
        guard places != old else { return }
        if let data = try? Data(contentsOf: file), !data.isEmpty,
            (try? JSONDecoder().decode([String: String].self, from: data)) == nil
        {
            throw LabError(
                "cannot record the lab's host, because \(file.path) is not Swarmlab's: move it, or choose another store")
        }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        try encoder.encode(places).write(to: file, options: .atomic)
    }

    private func all() -> [String: String] {
        (try? Data(contentsOf: file)).flatMap { try? JSONDecoder().decode([String: String].self, from: $0) } ?? [:]
    }
}
