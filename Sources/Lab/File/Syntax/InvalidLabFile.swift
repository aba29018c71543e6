/// All diagnostics of a lab file that has errors.
public struct InvalidLabFile: Error, Sendable, CustomStringConvertible {
    public var file: String
    public var diagnostics: [Diagnostic]

    package init(file: String, diagnostics: [Diagnostic]) { (self.file, self.diagnostics) = (file, diagnostics) }

    public var description: String { diagnostics.map { $0.text(file: file) }.joined(separator: "\n") }
}
