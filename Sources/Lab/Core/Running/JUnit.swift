import Foundation

/// Formats a report as JUnit XML, which CI systems can display.
public enum JUnit {
    public static func document(_ report: RunReport) -> String {
        let counts =
            #"tests="\#(report.results.count)" failures="\#(report.failed)" errors="\#(report.errors)" skipped="\#(report.skipped)""#
        let time = #"time="\#(seconds(report.duration))""#
        let timestamp = report.started.formatted(.iso8601)
        var xml = #"<?xml version="1.0" encoding="UTF-8"?>"# + "\n"
        xml += "<testsuites \(counts) \(time)>\n"
        xml += #"  <testsuite name="\#(report.lab.xmlEscaped)" \#(counts) \#(time) timestamp="\#(timestamp)">"# + "\n"
        xml += "    <properties>\n"
        xml += #"      <property name="orchestrator" value="\#(report.orchestrator.rawValue)"/>"# + "\n"
        xml += "    </properties>\n"
        for result in report.results { xml += testCase(result, in: report.lab) }
        return xml + "  </testsuite>\n</testsuites>\n"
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
        return body.isEmpty ? head + "/>\n" : head + ">\n" + body + "    </testcase>\n"
    }

    private static func seconds(_ duration: Duration) -> String { String(format: "%.3f", duration.seconds) }
}
