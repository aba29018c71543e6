import ArgumentParser
import Foundation

/// A command that has a result for programs. With `--format json`, that is its only output, and the text goes to standard error.
protocol ReportingVerb: LabVerb {
    associatedtype Result: Report

    var output: OutputOptions { get }

    /// Does the work, and prints the text for people.
    func perform() async throws -> Result
}

extension ReportingVerb {
    func run() async throws {
        var context = CommandContext.current
        if output.format == .json {
            context.write = { [write = context.write] _, data in write(.errors, data) }
            context.isTerminal = false
        }
        let result = try await CommandContext.$current.withValue(context) { try await perform() }
        if output.format == .json { try Terminal.print(json: result) }
        if result.exitStatus != 0 { throw ExitCode(result.exitStatus) }
    }
}

struct OutputOptions: ParsableArguments {
    @Option(help: "Output format: text, or json, while all other messages go to standard error.")
    var format = Run.Format.text

    /// Returns true if a command line asks for JSON, even if it cannot be parsed.
    static func wantsJSON(_ arguments: [String]) -> Bool {
        let words = arguments.prefix { $0 != "--" }
        return words.contains("--format=json") || zip(words, words.dropFirst()).contains { $0 == "--format" && $1 == "json" }
    }
}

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
        write(jsonLine(String(decoding: try encoder.encode(value), as: UTF8.self)), to: .output)
    }

    /// Ends a line of JSON. Runners of GitHub Actions would take `##[` for a command.
    static func jsonLine(_ text: String) -> String { text.replacing("##[", with: ##"#\u0023["##) + "\n" }
}
