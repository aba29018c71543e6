import Foundation
import MachineHost

/// The stand-ins that machines got because Docker Hub could not be reached. An engine shows no sign of that.
///
/// Each machine has the names in its folder.
public struct StandInRecord: Sendable {
    private let store: MachineStore

    public init(store: MachineStore) { self.store = store }

    /// Returns a sentence that names the stand-ins of these machines; nil if they got none.
    public func notice(about machines: [String]) -> String? {
        let affected = machines.filter { !images(of: $0).isEmpty }.sorted()
        guard !affected.isEmpty else { return nil }
        let names = Set(affected.flatMap(images)).sorted()
        return "Because \((try? RegistrySettings(store: store))?.title ?? "Docker Hub") could not be reached, "
            + "\(affected.joined(separator: ", ")) got Swarmlab's stand-ins in place of \(names.joined(separator: ", "))"
    }

    /// - Parameter address: that of the machine.
    func add(_ image: String, for address: String) {
        guard let machine = store.names().first(where: { (try? store.load($0).driver.ipAddress) == address }),
            !images(of: machine).contains(image)
        else { return }
        let descriptor = open(file(of: machine).path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { return }
        try? FileHandle(fileDescriptor: descriptor, closeOnDealloc: true).write(contentsOf: Data("\(image)\n".utf8))
    }

    private func images(of machine: String) -> [String] {
        ((try? String(contentsOf: file(of: machine), encoding: .utf8)) ?? "").split(separator: "\n").map(String.init)
    }

    private func file(of machine: String) -> URL { store.folder(of: machine).appending(path: "stand-ins") }
}
