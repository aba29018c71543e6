import Foundation
import SeededRandom
import Testing

@testable import LabFile

@Suite struct ValidationTests {
    /// The positions of all diagnostics.
    private func positions(_ text: String) -> [String] {
        TopologyReader.read(text).diagnostics.map { "\($0.line):\($0.column)" }
    }

    private func check(_ mistake: Mistake, in text: String, severity: Diagnostic.Severity = .error) throws {
        let diagnostics = TopologyReader.read(text).diagnostics
        #expect(diagnostics.count == 1, "\(diagnostics)")
        let diagnostic = try #require(diagnostics.first)
        #expect("\(diagnostic.line):\(diagnostic.column)" == mistake.position)
        #expect(diagnostic.severity == severity)
        for term in mistake.terms { #expect(diagnostic.message.contains(term)) }
    }

    private func steps(_ text: String) -> String {
        "name: t\nmachines:\n  master: {role: none}\nsteps:\n" + text
    }

    @Test func `a minimal lab is valid`() {
        let (topology, diagnostics) = TopologyReader.read("name: t\nmachines: {a: manager}\n")
        #expect(diagnostics.isEmpty)
        #expect(topology?.machines.map(\.name) == ["a"])
    }

    @Test(arguments: [
        Mistake("", "1:1", "empty", "name", "machines"),
        Mistake("- a\n", "1:1", "mapping", "list"),
        Mistake("name: T\nmachines: {a: manager}\n", "1:7", "\"T\"", Names.labRule),
        Mistake("machines: {a: manager}\n", "1:1", "name"),
        Mistake("name: t\n", "1:1", "machines", "managers", "workers"),
        Mistake("name: t\nmachine:\n  a: manager\nmachines: {a: manager}\n", "2:1", "unknown key", "\"machines\"?"),
        Mistake("name: t\nmachines:\n  a: {rle: manager}\n  b: manager\n", "3:7", "unknown key", "rle", "\"role\"?"),
        Mistake("name: t\nmachines: {a: manger}\n", "2:15", "\"manger\"", "\"manager\"?"),
        Mistake("name: t\nmachines: {a: {role: manager, memory: lots}}\n", "2:39", "memory", "lots"),
        Mistake("name: t\nmachines: {a: {role: manager, memory: 12}}\n", "2:39", "memory", "12", "128", "1048576"),
        Mistake("name: t\nmachines: {a: {role: manager, cpus: two}}\n", "2:37", "cpus", "two"),
        Mistake("name: t\nmachines: {\"a b\": manager}\n", "2:19", "a b", Names.machineRule),
        Mistake("name: t\nmachines: {host: manager}\n", "2:18", "host"),
        Mistake("name: t\nmachines:\n  a: manager\n  a: worker\n", "4:3", "duplicate", "\"a\"", "line 3"),
        Mistake("name: t\nmanagers: {count: 1, names: \"n{n}\"}\nmachines: {n1: worker}\n", "3:16", "two machines", "n1"),
        Mistake("name: t\nmachines: {a: worker}\n", "2:15", "\"a\"", "no manager"),
        Mistake("name: t\nmachines: {a: {role: none, labels: {x: y}}}\n", "2:28", "role none", "labels", "engine.labels"),
        Mistake("name: t\nmachines: {a: {role: manager, create: steps}}\n", "2:31", "steps", "role: none"),
        Mistake("name: t\nmachines: {a: {role: manager, group: bg}}\ngroups: {big: {cpus: 2}}\n", "2:38", "bg", "\"big\"?"),
        Mistake("name: t\norchestrator: k8s\nmachines: {a: manager}\n", "2:15", "k8s", "engine or swarmd"),
        Mistake("name: t\nnetwork: 10.0.0.0\nmachines: {a: manager}\n", "2:10", "subnet", "10.0.0.0"),
        Mistake("name: t\nmachines: [\n", "3:1", "not YAML"),
        Mistake("name: t\nworkers: {count: 2, names: node}\nmanagers: 1\n", "2:28", "workers", "{n}", "{nn}"),
    ])
    func `invalid topologies`(mistake: Mistake) throws { try check(mistake, in: mistake.text) }

    @Test func `an even number of managers is a warning`() throws {
        let mistake = Mistake("name: t\nmanagers: 2\n", "2:11", "2 managers", "odd")
        try check(mistake, in: mistake.text, severity: .warning)
    }

    @Test(arguments: [
        Mistake("  - {run: ls}\n", "5:5", "on: host", "on: MACHINE"),
        Mistake("  - {on: host}\n", "5:5", "step 1", "run", "fault", "wait", "checkpoint", "suspend", "http"),
        Mistake("  - {run: ls, on: mastr}\n", "5:19", "mastr", "\"master\"?"),
        Mistake("  - {run: ls, on: host, untill: 5s}\n", "5:25", "unknown key", "untill", "\"until\"?"),
        Mistake("  - {run: ls, on: host, until: 5}\n", "5:32", "until", "duration", "\"5\""),
        Mistake("  - {run: ls, on: host, until: 0s}\n", "5:32", "until", "more than 0"),
        Mistake(
            "  - {run: ls, on: host, expect: {stdout: {pattern: \"a(b\"}}}\n", "5:52", "regular expression", "parenthesis", "a(b"),
        Mistake("  - {run: ls, on: host, expect: {exit: bad}}\n", "5:40", "exit", "nonzero", "bad"),
        Mistake("  - {run: \"echo ${tokn}\", on: host}\n", "5:11", "${tokn}", "unknown", "$${tokn}"),
        Mistake("  - {run: \"ping ${machine.mater.ip}\", on: host}\n", "5:11", "mater", "\"master\"?"),
        Mistake("  - {run: a, wait: 5s, on: host}\n", "5:14", "both \"run\" and \"wait\""),
        Mistake("  - {wait: 5s, on: host}\n", "5:16", "\"on\"", "only", "\"run\""),
        Mistake("  - {fault: {kill: nobody}}\n", "5:20", "no machine \"nobody\""),
        Mistake("  - {run: a, on: host, capture: {1x: a}}\n", "5:38", "1x", Names.variableRule),
        Mistake("  - {run: a, on: host, capture: {x: {from: stdout}}}\n", "5:37", "\"x\"", "pattern", "table", "whole"),
        Mistake("  - {expect: {http: {url: \"ftp://x\"}}}\n", "5:27", "url", "http", "ftp://x"),
        Mistake("  - {run: a, on: host, onFailure: panic}\n", "5:35", "onFailure", "stop or continue", "panic"),
        Mistake("  - {run: a, on: host, expect: {stdout: {lines: {atLeast: 5, atMost: 2}}}}\n", "5:49", "lines", "5", "2"),
        Mistake("  - {checkpoint: \"a b\"}\n", "5:18", "a b", Names.checkpointRule),
        Mistake("  - {checkpoint: ../x}\n", "5:18", "../x", Names.checkpointRule),
        Mistake("  - {checkpoint: step-3}\n", "5:18", "step-3", "--checkpoint-steps"),
        Mistake("  - {checkpoint: }\n", "5:6", "checkpoint", "no value"),
        Mistake("  - {checkpoint: good}\n  - {rewind: god}\n", "6:5", "\"god\"", "\"good\"?"),
        Mistake("  - {suspend: false}\n", "5:15", "suspend", "only be true"),
        Mistake("  - {suspend: 5s}\n", "5:15", "suspend", "true or false", "5s"),
        Mistake("  - {resume: true}\n", "5:5", "step 1 resumes"),
        Mistake("  - {suspend: true}\n  - {suspend: true}\n", "6:5", "step 2 suspends", "step 1"),
        Mistake("  - {suspend: true}\n  - {run: ls, on: master}\n", "6:5", "step 2 runs on master", "suspended by step 1"),
        Mistake("  - {suspend: true}\n  - {checkpoint: a}\n", "6:5", "checkpoint", "suspended by step 1"),
        Mistake("  - {wait: 5s, checkpoint: a}\n", "5:16", "both \"wait\" and \"checkpoint\""),
        Mistake("  - {checkpoint: a, on: host}\n", "5:21", "\"on\"", "only", "\"run\""),
        Mistake("  - {wait: 1s, timeout: 5s}\n", "5:16", "timeout", "only", "run", "rewind", "resume"),
    ])
    func `invalid steps`(mistake: Mistake) throws { try check(mistake, in: steps(mistake.text)) }

    @Test func `checkpoint, rewind, suspend and resume steps`() throws {
        let text = steps(
            """
              - {checkpoint: a}
              - {suspend: true}
              - {run: ls, on: host}
              - {rewind: a, timeout: 2m}
              - {run: ls, on: master}
              - {suspend: true}
              - {resume: true}
            """)
        #expect(positions(text) == [])
        let steps = try #require(TopologyReader.read(text).topology).steps
        #expect(steps.map(\.name) == ["checkpoint a", "suspend", "ls", "rewind a", "ls", "suspend", "resume"])
        #expect(steps[3].action == .rewind("a"))
        #expect(steps[3].timeout == .seconds(120))
    }

    @Test func `all errors are reported in file order`() {
        let text = "name: T_\nmachines:\n  a: {cpus: x}\n  b: {memory: y}\n  c: manager\n"
        #expect(positions(text) == ["1:7", "3:13", "4:15"])
    }

    @Test func `a variable is unknown before its capture`() {
        let text = steps(
            "  - {run: \"a ${t}\", on: host}\n  - {run: b, on: host, capture: {t: x}}\n  - {run: \"c ${t}\", on: host}\n")
        #expect(positions(text) == ["5:11"])
    }

    @Test func `random text never crashes the reader`() {
        let pieces = [
            "name: t\n", "machines:\n", "  a: manager\n", "steps:\n", "  - run: x\n", "    on: host\n", "    expect:\n",
            "      exit: 1\n", "{", "}",
            "[", "]", ":", "- ", "  ", "\n", "&a ", "*a", "!!int ", "\"", "'", "|\n", ">\n", "? ", "<<: ", "~", "${", "}", "$$",
            "\u{0}", "\u{FEFF}", "é", "💥",
            "%YAML 1.1\n", "---\n", "...\n", "\t", "until: 5s\n", "capture: {a: b}\n", "pattern: \"(\"\n",
            "999999999999999999999", "-1",
        ]
        for seed: UInt64 in 1...3000 {
            var random = SeededRandom(seed: seed)
            let text = (0..<Int.random(in: 1...40, using: &random)).map { _ in pieces.randomElement(using: &random) ?? "" }
                .joined()
            let (topology, diagnostics) = TopologyReader.read(text)
            #expect(
                topology != nil || !diagnostics.isEmpty, "no lab and no diagnostic for seed \(seed): \(text.debugDescription)")
        }
    }

    @Test func `a mutated lab never crashes the reader`() {
        let bytes = Array(
            steps(
                "  - name: s\n    run: |\n      a ${machine.master.ip}\n    on: host\n    expect: {stdout: {pattern: 'x(y)', lines: {each: 'z'}}, table: {has: [{where: {A: b}, cells: {C: /d/}}]}}\n    capture: {t: {table: {where: {A: b}, column: C}}}\n"
            ).utf8)
        for seed: UInt64 in 1...3000 {
            var random = SeededRandom(seed: seed)
            var mutated = bytes
            for _ in 0..<Int.random(in: 1...4, using: &random) {
                let index = Int.random(in: 0..<mutated.count, using: &random)
                if Bool.random(using: &random) {
                    mutated[index] = UInt8.random(in: 9...126, using: &random)
                } else {
                    mutated.remove(at: index)
                }
            }
            let (topology, diagnostics) = TopologyReader.read(String(decoding: mutated, as: UTF8.self))
            #expect(topology != nil || !diagnostics.isEmpty, "no lab and no diagnostic for seed \(seed)")
        }
    }

    @Test func `deep nesting and alias bombs are refused quickly`() {
        #expect(!positions(String(repeating: "[", count: 100_000)).isEmpty)
        #expect(!positions("a: " + String(repeating: "{a: ", count: 50_000)).isEmpty)
        #expect(!positions(String(repeating: "- ", count: 100_000)).isEmpty)
        var bomb = "a0: &a0 [x, x]\n"
        for index in 1...40 { bomb += "a\(index): &a\(index) [*a\(index - 1), *a\(index - 1)]\n" }
        #expect(!positions(bomb + "name: t\nmachines: *a40\n").isEmpty)
        // The parser would hash all values behind each key.
        var keys = "a0: &a0 {x: y}\n"
        for index in 1...40 { keys += "a\(index): &a\(index) {? [*a\(index - 1), *a\(index - 1)] : x}\n" }
        #expect(positions(keys) == ["2:12"])
        #expect(positions("a: &a [b]\nc: {*a : d}\n") == ["2:5"])
    }

    @Test func `a file that is too large is not read`() throws {
        let error = #expect(throws: InvalidLabFile.self) { try TopologyReader.read(file: URL(filePath: "/dev/zero")) }
        #expect(error?.description.contains("larger than 1 MiB") == true)
    }
}
