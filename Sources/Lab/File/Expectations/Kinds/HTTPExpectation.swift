import Foundation
import Processes

/// Conditions on the response of a web server to a request from the host. A missing response is a mismatch.
struct HTTPExpectation {
    var url: String
    /// Replaces the header `Host`, for a proxy that routes by names.
    var host: String?
    var status = 200
    var contains: [String] = []
    var patterns: [Pattern] = []
    /// Time limit for one request.
    var timeout = Duration.seconds(10)
}

extension HTTPExpectation: ProbeCondition {
    private static let keys = ["url", "host", "status", "contains", "pattern", "timeout"]
    static let mappings = ["http": keys]

    init?(_ key: String, of expect: MappingReader, _ reader: ExpectationReader) {
        guard let http = expect.mapping(key, "\"http\" of \(expect.what)", keys: Self.keys), http.require("url"),
            let url = http.string("url"), let node = http["url"]
        else { return nil }
        reader.checkReferences(url, node)
        if !["http://", "https://", "${"].contains(where: { url.hasPrefix($0) }) {
            reader.findings.error(node, "\"url\" of \(http.what) must be an http or https address, not \"\(url)\"")
        }
        self.init(
            url: url, host: reader.texts(http, "host").first, status: http.integer("status", in: 100...599) ?? 200,
            contains: reader.texts(http, "contains"),
            patterns: reader.patterns(http), timeout: http.duration("timeout") ?? .seconds(10))
    }

    var texts: [String] { [url, host ?? ""] + contains + patterns.map(\.text) }

    func probe(_ fill: Fill) throws -> Probe {
        Probe(
            command: ShellScript(PackageResources.request_sh).text,
            environment: [
                "LAB_URL": try fill(url), "LAB_HOST_HEADER": try host.map(fill)?.filter { !$0.isNewline } ?? "",
                "LAB_TIMEOUT": String(format: "%.3f", timeout.seconds),
            ],
            timeout: timeout + .seconds(10))
    }

    func mismatches(_ outcome: Outcome, _ fill: Fill) throws -> [Mismatch] {
        let (url, text) = (try fill(url), outcome.stdout)
        let cut = text.lastIndex(of: "\n") ?? text.startIndex
        guard let actual = Int(String(text[cut...]).trimmed), actual != 0 else {
            let reason =
                outcome.stderr.trimmed.isEmpty ? "curl ended with \(outcome.statuses.first ?? 0)" : outcome.stderr.trimmed
            return [Mismatch(expected: "a response from \(url)", actual: "there was none: \(reason)")]
        }
        let inBody = try TextExpectation(selection: .stdout, contains: contains, patterns: patterns)
            .mismatches(Outcome(stdout: String(text[..<cut])), fill)
            .map { Mismatch(expected: $0.expected.replacing("stdout", with: "the response from \(url)"), actual: $0.actual) }
        return (actual == status ? [] : [Mismatch(expected: "HTTP status \(status) from \(url)", actual: "it was \(actual)")])
            + inBody
    }
}
