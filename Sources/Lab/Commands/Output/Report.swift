import Foundation

/// The result of a command, whose JSON docs/reference/events.md describes.
protocol Report: Encodable, Sendable {
    var exitStatus: Int32 { get }
}

extension Report {
    var exitStatus: Int32 { 0 }
}

extension Array: Report where Element: Report {
    var exitStatus: Int32 { map(\.exitStatus).max() ?? 0 }
}

/// The result of a command that changes a lab.
struct LabReport: Report {
    let lab: String
}

struct ErrorReport: Encodable {
    /// Only for `lab run`, each of whose lines is an event.
    let event: String?
    let error: String
    let exitStatus: Int32
}

extension Terminal {
    /// Prints a value as one line.
    static func print(json value: some Encodable) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        encoder.dateEncodingStrategy = .iso8601
        write(jsonLine(String(decoding: try encoder.encode(value), as: UTF8.self)), to: .output)
    }

    /// Ends a line of JSON. Runners of GitHub Actions would take `##[` for a command.
    static func jsonLine(_ text: String) -> String { text.replacing("##[", with: ##"#\u0023["##) + "\n" }
}
