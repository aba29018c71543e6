import Foundation
import LabFakes
import Testing

@testable import LabCore
@testable import LabFile

/// Breaks what each check of lab files checks. A new key of `expect` needs a row.
struct FailingCheckTests {
    struct Row: Sendable, CustomTestStringConvertible {
        /// The keys that decide the row, as `KIND.KEY` of the schema.
        let keys: String
        let expect: String
        /// Commands for which the expectation holds, and does not.
        let good: String, broken: [String]

        init(_ keys: String, _ expect: String, _ good: String, _ broken: String...) {
            (self.keys, self.expect, self.good, self.broken) = (keys, expect, good, broken)
        }

        var testDescription: String { expect }
    }

    private static let table = #"printf "NAME  STATE\na     up\n""#, empty = #"printf "NAME  STATE\n""#

    static let rows = [
        Row("expect.exit", "{exit: 0}", "true", "false", "false; true", "false | true", "x=$(false; true)", "crul || true"),
        Row("expect.exit", "{exit: nonzero}", "false", "true", "crul", "crul | grep x", "! true; crul"),
        Row("expect.exit", "{exit: any}", "false", "crul", "head -c 40M /dev/zero"),
        Row("expect.stdout text.text", "{stdout: {text: a}}", "echo a", "echo b", "true", "echo a >&2"),
        Row("expect.stderr text.contains", "{stderr: {contains: a}}", "echo a >&2", "echo a"),
        Row("expect.output text.lacks", "{output: {lacks: a}}", "echo b", "echo a >&2"),
        Row("text.pattern", "{stdout: {pattern: ^a$}}", "echo a", "echo ab"),
        Row("text.lines lines.each", "{stdout: {lines: {each: a}}}", "echo a", "echo a; echo b", "true"),
        Row("lines.exactly lines.matching", "{stdout: {lines: {exactly: 1, matching: a}}}", "echo a; echo b", "echo b"),
        Row("lines.atLeast", "{stdout: {lines: {atLeast: 1}}}", "echo a", "echo"),
        Row("lines.atMost", "{stdout: {lines: {atMost: 1, each: .}}}", "echo a", "seq 2", "true"),
        Row("expect.table table.rows count.exactly", "{table: {rows: {exactly: 1}}}", table, empty, "true"),
        Row("count.atLeast", "{table: {rows: {atLeast: 1}}}", table, empty),
        Row("table.columns", "{table: {columns: [STATE]}}", table, "echo NAME"),
        Row("table.has row.where", "{table: {has: [{where: {NAME: a}}]}}", table, empty, "\(table) | tr a b"),
        Row(
            "row.cells row.count count.atMost", "{table: {has: [{cells: {STATE: up}, count: {atMost: 1}}]}}", table, empty,
            "\(table) | tr u o", "\(table); echo \"b     up\""),
        Row("expect.distinct distinct.pattern distinct.exactly", "{distinct: {pattern: ., exactly: 2}}", "echo ab", "echo aa"),
        Row("distinct.atLeast", "{distinct: {pattern: ., atLeast: 2}}", "echo ab", "echo a"),
        Row("distinct.atMost", "{distinct: {pattern: ., atMost: 1}}", "echo aa", "echo ab", "true"),
        Row("distinct.rotating", "{distinct: {pattern: ., exactly: 2, rotating: true}}", "echo abab", "echo abb", "echo ab"),
    ]

    /// These need a web server or a swarm: see `Tests/EndToEnd/Stacks/test_failing_checks.py`. `WritesTests` breaks the writes.
    private static let onMachines =
        "expect.writes expect.services expect.http http.url http.host http.status http.contains http.pattern http.timeout"

    @Test func `every check has a row`() {
        let kinds = ["expect", "count"] + Expectation.Key.allCases.flatMap { $0.kind.mappings.keys }
        let keys = kinds.flatMap { kind in LabKeys.all[kind, default: []].map { "\(kind).\($0)" } }
        #expect(Set(keys) == Set((Self.rows.map(\.keys) + [Self.onMachines]).flatMap { $0.components(separatedBy: " ") }))
    }

    @Test(arguments: rows) func `a check fails when its subject is broken`(row: Row) async throws {
        let commands = [row.good] + row.broken
        let results = try await run(commands.map { "{on: host, run: '\($0)', expect: \(row.expect)}" })
        #expect(results.map(\.verdict.name) == ["passed"] + row.broken.map { _ in "failed" }, "\(results.map(\.reasons))")
    }

    @Test func `without strict, only the last command counts, and a missing program still fails`() async throws {
        let steps = ["{on: host, run: 'false; false | true'}", "{on: host, run: crul, expect: {exit: nonzero}}"]
        #expect(try await run(steps, isStrict: false).map(\.hasFailed) == [false, true])
    }

    @Test func `a step that fails strictly keeps the session, and a missing program can be asked for`() async throws {
        let steps = ["{on: host, run: 'A=1; false'}", "{on: host, run: 'test $A = 1 && crul', expect: {exit: 127}}"]
        #expect(try await run(steps).map(\.verdict.name) == ["failed", "passed"])
    }

    @Test func `a fault that is over cannot be healed, and one that changes nothing cannot begin`() async throws {
        let steps = ["{fault: {cut: a, from: a}}", "{fault: {heal: a}}", "{fault: {cut: a}}", "{fault: {heal: b}}"]
        #expect(try await run(steps).map(\.hasFailed) == [true, true, false, false])
    }

    @Test func `scripts get the variables and functions of the steps, and their strictness`() async throws {
        let folder = TestFolder.path()
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let texts = [
            #"test "$URL $(greet) ${list[1]} $word" = "u hi b w""#, "#!/bin/sh\ntest \"$URL $word\" = 'u w'", "false\ntrue",
            "#!/bin/sh\nfalse\ntrue", "#!/bin/bash\nfalse | true",
        ]
        let scripts = try texts.enumerated().map { number, text in
            let file = folder.appending(path: "\(number).sh")
            try Data(text.utf8).write(to: file)
            if text.hasPrefix("#!") { chmod(file.path, 0o755) }
            return file
        }
        let step = "{on: host, run: 'URL=u; list=(a b); greet() { echo hi; }; echo w', capture: {word: w}}"
        let results = try await run([step], scripts: scripts)
        #expect(results.map(\.hasFailed) == [false, false, false, true, true, true], "\(results.map(\.output))")
    }

    private func run(_ steps: [String], isStrict: Bool = true, scripts: [URL] = []) async throws -> [StepResult] {
        let fixture = LabFixture()
        defer { fixture.end() }
        let text =
            "name: t\nstrict: \(isStrict)\nmachines: {a: manager, b: worker}\nsteps:\n" + steps.map { "  - \($0)\n" }.joined()
        _ = try await fixture.up(text)
        return try await ScenarioRun(fixture.workspace(text), options: .init(continues: true, scripts: scripts)).run(
            from: Arrival(method: .keep)
        ).results
    }
}
