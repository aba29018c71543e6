import Testing

@testable import LabFile

/// An invalid lab file, the position of its only diagnostic, and the terms that the message has to mention.
struct Mistake: CustomTestStringConvertible {
    let text: String
    let position: String
    let terms: [String]

    init(_ text: String, _ position: String, _ terms: String...) {
        self.text = text
        self.position = position
        self.terms = terms
    }

    var testDescription: String { text.debugDescription }
}
