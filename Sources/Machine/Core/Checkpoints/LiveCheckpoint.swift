import Foundation
import Libvirt

/// Saves machines as of one instant, and pauses them only briefly: their memory is copied while they run.
///
/// All machines pause together for what they have changed since. None resumes until all have paused: otherwise it could send a message that
/// it forgets in a rewind, but its receiver remembers, and a store like etcd relies on such messages.
struct LiveCheckpoint {
    let name: String
    let machines: [LibvirtDriver]

    /// - Parameter resume: lets the paused machines continue. The files reach the disk meanwhile.
    func create(resume: () async throws -> Void) async throws {
        let copies = try await forEach(machines) { [name] machine in
            try await machine.host.perform { (machine: machine, memory: try machine.beginCopy(for: name, $0)) }
        }
        try await forEach(copies) { copy in try await blocking { try copy.memory.waitForFirstRound() } }
        try Task.checkCancellation()
        try await forEach(machines) { machine in try await machine.host.perform { try machine.pauseUnlessPaused($0) } }
        let saved = try await forEach(copies) { machine, memory in
            try await machine.host.perform { connection in
                let xml = try machine.requireDomain(connection).xml(migratable: true)
                try memory.finish { try machine.snapshot(connection) }
                return (machine: machine, memory: memory, xml: xml)
            }
        }
        async let recorded: [Void] = forEach(saved) { [name] machine, memory, xml in
            try await machine.host.perform { connection in
                try memory.synchronize()
                try machine.record(name, xml: xml, connection)
            }
        }
        try await resume()
        _ = try await recorded
    }

    /// Calls the body for all elements concurrently. All calls have ended when this returns or throws.
    @discardableResult
    private func forEach<Element: Sendable, Value: Sendable>(
        _ elements: [Element], _ body: @escaping @Sendable (Element) async throws -> Value
    ) async throws -> [Value] {
        try await withThrowingTaskGroup(of: Value.self) { group in
            for element in elements { group.addTask { try await body(element) } }
            return try await group.reduce(into: []) { $0.append($1) }
        }
    }
}
