import Foundation

extension Pattern {
    /// Creates a pattern whose text may contain variables, and checks that it is valid for any value. Match with ``filled(_:)``.
    init(template: String) throws {
        try self.init(template, compiling: VariableText(template).filled { _ in "x" })
    }

    /// Returns the pattern with the values of its variables, which match literally.
    func filled(_ fill: Fill) throws -> Pattern {
        let template = VariableText(text)
        guard !template.references.isEmpty else { return self }
        return try Pattern(template.filled { try NSRegularExpression.escapedPattern(for: fill("${\($0)}")) })
    }
}
