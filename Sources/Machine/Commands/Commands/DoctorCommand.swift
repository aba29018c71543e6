import Foundation
import GoFlags
import MachineCore
import Synchronization

/// `doctor`: checks whether this host can run machines, and prints a command that fixes each problem.
enum DoctorCommand {
    static let verb = Verb(
        "doctor", usage: "Check this host and show how to fix problems",
        flags: [.string("format, f", default: "text", usage: "text or json")], run: run)

    static func run(_ session: Session) async throws -> Int32 {
        let format = session.invocation.flags.string("format")
        guard ["text", "json"].contains(format) else {
            throw UsageError(message: "Error: Unknown format \"\(format)\". Choose text or json")
        }
        let findings = Mutex<[Finding]>([])
        let mayUseLightMachines = LightMachines.areWanted(in: session.environment) ?? true
        await Doctor(machines: session.machines, mayUseLightMachines: mayUseLightMachines).examine { finding in
            findings.withLock { $0.append(finding) }
            if format == "text" { show(finding) }
        }
        try Task.checkCancellation()
        let all = findings.withLock { $0 }
        let failures = all.count { $0.verdict == .bad }
        if format == "json" {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
            Terminal.raw(String(decoding: try encoder.encode(all), as: UTF8.self) + "\n")
        } else {
            Terminal.out(
                failures == 0
                    ? "This host can run machines."
                    : "This host cannot run machines yet: \(failures) \(failures == 1 ? "problem" : "problems") to fix.")
        }
        return failures == 0 ? 0 : 1
    }

    private static func show(_ finding: Finding) {
        let verdict = finding.verdict.rawValue.padding(toLength: 5, withPad: " ", startingAt: 0)
        Terminal.out("\(verdict)\(finding.subject): \(finding.text)")
        if let remedy = finding.remedy { Terminal.out("     fix: \(remedy)") }
    }
}
