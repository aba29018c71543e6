import Foundation

/// Formats a report as JUnit XML, which CI systems can display.
public enum JUnit {
    public static func document(_ report: RunReport) -> String { document([report]) }

    /// Returns a document with one suite for each run.
    public static func document(_ reports: [RunReport]) -> String {
        #"<?xml version="1.0" encoding="UTF-8"?>"# + "\n<testsuites \(totals(reports))>\n" + reports.map(suite).joined()
            + "</testsuites>\n"
    }

    private static func totals(_ reports: [RunReport]) -> String {
        let all = RunReport(lab: "", duration: reports.reduce(.zero) { $0 + $1.duration }, results: reports.flatMap(\.results))
        return #"tests="\#(all.results.count)" failures="\#(all.failed)" errors="\#(all.errors)" skipped="\#(all.skipped)" "#
            + #"time="\#(seconds(all.duration))""#
    }

    private static func suite(_ report: RunReport) -> String {
        let timestamp = report.started.formatted(.iso8601)
        var xml = #"  <testsuite name="\#(report.title.xmlEscaped)" \#(totals([report])) timestamp="\#(timestamp)">"# + "\n"
        xml += "    <properties>\n"
        xml += #"      <property name="orchestrator" value="\#(report.orchestrator.rawValue)"/>"# + "\n"
        xml += "    </properties>\n"
        for result in report.results { xml += testCase(result, in: report.title) }
        return xml + "  </testsuite>\n"
    }

    private static func testCase(_ result: StepResult, in lab: String) -> String {
        let head =
            #"    <testcase classname="\#(lab.xmlEscaped)" name="\#("\(result.number). \(result.name)".xmlEscaped)" time="\#(seconds(result.duration))""#
        var body = ""
        switch result.verdict {
        case .passed: break
        case .failed(let mismatches):
            let text = mismatches.map(\.description).joined(separator: "\n")
            body +=
                #"      <failure message="\#((mismatches.first?.description ?? "").xmlEscaped)">\#(text.xmlEscaped)</failure>"#
                + "\n"
        case .error(let reason):
            body += #"      <error message="\#(reason.xmlEscaped)"/>"# + "\n"
        case .skipped(let reason):
            body += #"      <skipped message="\#(reason.xmlEscaped)"/>"# + "\n"
        }
        let output = (result.command.isEmpty ? "" : "$ \(result.command)\n") + result.outputExcerpt(lines: 400, characters: 40000)
        if !output.isEmpty, result.tries > 0 { body += "      <system-out>\(output.xmlEscaped)</system-out>\n" }
        if let refusals = result.refusals { body += "      <system-err>\(refusals.xmlEscaped)</system-err>\n" }
        return body.isEmpty ? head + "/>\n" : head + ">\n" + body + "    </testcase>\n"
    }

    private static func seconds(_ duration: Duration) -> String { String(format: "%.3f", duration.seconds) }
}
