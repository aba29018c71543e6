import LabCompose
import LabFile

/// The results of reading a stack, before any machine exists: the nodes that it needs, and its dangers.
package struct StackInspection: Sendable {
    /// With the settings of the file.
    let options: SurvivalOptions
    let layout: Layout
    private let stack: Stack

    /// - Throws: ``LabError`` if a setting or a label is invalid.
    package init(of stack: Stack, options: SurvivalOptions, kept: [TopologyMachine] = []) throws {
        var options = options
        try options.complete(from: stack)
        self.stack = stack
        self.options = options
        layout = try Layout(
            for: ServiceOutline.all(in: stack), managers: options.managers, workers: options.workers, labels: options.labels,
            kept: kept)
    }

    package var machines: [TopologyMachine] { layout.machines }

    /// Sentences about the dangers that the stack's authors do not accept, and about invented labels.
    package var notes: [String] {
        let dangers = Danger.all(in: stack).filter { danger in
            !options.accepted.contains { $0.covers(Acceptance.danger, of: danger.service, in: nil) }
        }
        let secrets = options.secrets(of: stack).distinctive
        return (dangers.map { "Danger: \($0.line(in: stack))" } + layout.notes).map { secrets.masking($0) }
    }
}
