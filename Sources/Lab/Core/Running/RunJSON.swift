import Foundation

/// Formats the progress of a run for other programs: one JSON object per line.
public enum RunJSON {
    private struct Machine: Encodable {
        var event = "machine"
        var machine: String
        /// `busy`, `done` or `failed`.
        var state: String
        var text: String
    }

    private struct Start: Encodable {
        var event = "start"
        var step: Int
        var of: Int
        var name: String
    }

    private struct Step: Encodable {
        var event = "step"
        var step: Int
        var of: Int
        var name: String
        var file: String
        var line: Int?
        var result: String
        var reason: String?
        var seconds: Double
        var tries: Int
        var command: String?
        var output: String?
        var refused: String?
        var artifacts: String?
        var rewind: String?
    }

    private struct End: Encodable {
        var event = "end"
        var lab: String
        var orchestrator: String
        var engineVersion: String?
        var system: String?
        var result: String
        var exitStatus: Int32
        var steps: Int
        var passed: Int
        var failed: Int
        var errors: Int
        var skipped: Int
        var seconds: Double
    }

    /// Returns nil for events that only concern people.
    ///
    /// - Parameter file: the lab file.
    public static func line(for event: LabEvent, file: URL) -> String? {
        switch event {
        case .note, .stepRetrying: nil
        case .machine(let name, let text): encoded(Machine(machine: name, state: "busy", text: text))
        case .machineDone(let name, let text): encoded(Machine(machine: name, state: "done", text: text))
        case .machineFailed(let name, let text): encoded(Machine(machine: name, state: "failed", text: text))
        case .stepStarted(let number, let count, let name): encoded(Start(step: number, of: count, name: name))
        case .stepFinished(let result, let count):
            encoded(
                Step(
                    step: result.number, of: count, name: result.name, file: result.script?.path ?? file.path,
                    line: result.line > 0 ? result.line : nil, result: result.verdict.name, reason: result.verdict.reason,
                    seconds: result.duration.roundedSeconds, tries: result.tries,
                    command: result.command.isEmpty ? nil : result.command,
                    output: result.output.isEmpty ? nil : result.outputExcerpt(lines: 400, characters: 40000),
                    refused: result.refusals, artifacts: result.record?.folder?.path, rewind: result.record?.rewind))
        }
    }

    public static func line(for report: RunReport) -> String {
        encoded(
            End(
                lab: report.lab, orchestrator: report.orchestrator.rawValue, engineVersion: report.engineVersion,
                system: report.system,
                result: report.interrupted ? "interrupted" : report.exitStatus == 0 ? "passed" : "failed",
                exitStatus: report.exitStatus, steps: report.results.count, passed: report.passed, failed: report.failed,
                errors: report.errors, skipped: report.skipped, seconds: report.duration.roundedSeconds))
    }

    private static func encoded(_ value: some Encodable) -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        // These types have only values that JSON can represent.
        return (try? encoder.encode(value)).map { String(decoding: $0, as: UTF8.self) } ?? "{}"
    }
}

extension StepResult.Verdict {
    /// `passed`, `failed`, `error` or `skipped`.
    var name: String {
        switch self {
        case .passed: "passed"
        case .failed: "failed"
        case .error: "error"
        case .skipped: "skipped"
        }
    }

    /// Nil for passed steps.
    var reason: String? {
        switch self {
        case .passed: nil
        case .failed(let mismatches): mismatches.map(\.description).joined(separator: "\n")
        case .error(let reason), .skipped(let reason): reason
        }
    }
}
