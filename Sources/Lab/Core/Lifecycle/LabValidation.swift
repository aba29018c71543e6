import Foundation
import LabFile
import MachineCore

/// Finds what ``MachineReconciler`` would refuse in a valid lab file, without creating anything.
public struct LabValidation: Sendable {
    private let found: LabLocator.Found
    private let engines: EngineCache

    public init(_ found: LabLocator.Found, store: LabStore) {
        self.found = found
        engines = EngineCache(store: store.machines)
    }

    /// Returns each reason once.
    public func problems() async -> [Diagnostic] {
        let (topology, folder) = (found.topology, found.file.deletingLastPathComponent())
        var (problems, reasons): ([Diagnostic], Set<String>) = ([], [])
        var checked: Set<String> = []
        for machine in topology.machines where machine.creation == .up {
            let request = topology.request(for: machine, in: folder)
            do {
                try request.check()
                _ = try request.customization.digest()
                if let engine = request.customization.engine { try engines.check(engine) }
                if let system = request.system, checked.insert(system.argument).inserted { try await SystemCache.check(system) }
            } catch {
                guard reasons.insert("\(error)").inserted else { continue }
                problems.append(Diagnostic(.error, line: machine.line, column: 1, "machine \"\(machine.name)\": \(error)"))
            }
        }
        for step in topology.setup.map(\.step) + topology.steps {
            guard case .upgrade(let upgrade) = step.action else { continue }
            do { try engines.check(upgrade.engine.resolved(in: folder)) } catch {
                guard reasons.insert("\(error)").inserted else { continue }
                problems.append(Diagnostic(.error, line: step.line, column: 1, "\(error)"))
            }
        }
        do { _ = try await LocalImage.find(topology.images, in: folder) } catch {
            problems.append(Diagnostic(.error, line: 1, column: 1, "\(error)"))
        }
        return problems.sorted()
    }
}
