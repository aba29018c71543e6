import LabCore
import LabFile
import MachineModel

/// A piece of HTML or SVG. Interpolated strings are always text, so names and messages of services cannot become elements.
struct Markup: ExpressibleByStringInterpolation {
    fileprivate enum Part {
        case source(String)
        case text(String)
    }

    struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var parts: [Part] = []

        init(literalCapacity: Int, interpolationCount: Int) {}

        mutating func appendLiteral(_ literal: String) { parts.append(.source(literal)) }
        mutating func appendInterpolation(_ text: String) { parts.append(.text(text)) }
        mutating func appendInterpolation(_ number: Int) { appendLiteral(String(number)) }
        mutating func appendInterpolation(_ number: Double) { appendLiteral(String((number * 10).rounded() / 10)) }
        mutating func appendInterpolation(_ markup: Markup) { parts += markup.parts }
        mutating func appendInterpolation(_ list: [Markup]) { parts += list.map(\.parts).joined(separator: [Part.source("\n")]) }
    }

    private let parts: [Part]

    init(stringLiteral source: String) { parts = [.source(source)] }
    init(stringInterpolation: StringInterpolation) { parts = stringInterpolation.parts }

    /// Returns the source, in which each text is first masked and then escaped.
    func source(masking secrets: Secrets) -> String {
        parts.map { part in
            switch part {
            case .source(let source): source
            case .text(let text): secrets.masking(text).printable.xmlEscaped
            }
        }.joined()
    }
}
