import ArgumentParser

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

enum OutputFormat: String, ExpressibleByArgument, CaseIterable { case text, json }

struct OutputOptions: ParsableArguments {
    @Option(help: "Output format: text, or json, while all other messages go to standard error.")
    var format = OutputFormat.text

    /// Returns true if a command line asks for JSON, even if it cannot be parsed.
    static func wantsJSON(_ arguments: [String]) -> Bool {
        let words = arguments.prefix { $0 != "--" }
        return words.contains("--format=json") || zip(words, words.dropFirst()).contains { $0 == "--format" && $1 == "json" }
    }
}
