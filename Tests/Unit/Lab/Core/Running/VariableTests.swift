import Foundation
import LabFakes
import SeededRandom
import Testing

@testable import LabCore
@testable import LabFile

@Suite struct VariableTests {
    /// Replaces every reference by its name in angle brackets.
    private func filled(_ text: String) -> String { VariableText(text).filled { "<\($0)>" } }

    @Test(arguments: [
        ("a ${token} b", "a <token> b"),
        ("${a}${b}", "<a><b>"),
        ("${machine.node-01.ip}:2377", "<machine.node-01.ip>:2377"),
        ("${machine.a.b.ip}", "<machine.a.b.ip>"),
    ])
    func `references`(text: String, expected: String) { #expect(filled(text) == expected) }

    @Test(arguments: [
        "$(docker-machine ip node-01)", "i=$(($i+1))", "$i", "$$", "$1 $? $# $@", "${x:-y}", "${#x}", "${!x}", "${x%.*}",
        "${x-y}", "${1}", "${", "${}", "${ x }",
        "$", "cost: 5$", "${x", "$ {x}", "a\\${", "`id`", "{{.ID}}",
    ])
    func `shell syntax is preserved`(text: String) { #expect(filled(text) == text) }

    @Test(arguments: [
        ("$${machine}", "${machine}"), ("x$${y}z ${t}", "x${y}z <t>"), ("$$${t}", "$${t}"), ("$$$${t}", "$$${t}"),
        ("$${x:-y}", "${x:-y}"),
    ])
    func `escapes`(text: String, expected: String) { #expect(filled(text) == expected) }

    @Test func `built-in variables`() {
        #expect(BuiltInVariable("machine.node-01.ip") == .machineAddress("node-01"))
        #expect(BuiltInVariable("machine.a.url") == .machineURL("a"))
        #expect(BuiltInVariable("lab.name") == .labName)
        #expect(BuiltInVariable("machine..ip") == nil)
        #expect(BuiltInVariable("machine.a") == nil)
    }

    /// Runs a command with a captured value and a constant.
    private func output(_ source: String, _ value: String) async throws -> String {
        let command = VariableText(source).command(isConstant: { $0 == "constant" }) {
            $0 == "constant" ? "echo one; echo" : value
        }
        return try await FakeFleet.bash(command, URL(filePath: "/tmp"), .init(), nil).text
    }

    @Test func `a captured value is never shell code`() async throws {
        let hostile = "web-1; echo pwned $(echo pwned) `echo pwned`\n'\"echo pwned \\"
        for source in ["printf %s \"${value}\"", "sh -c 'printf %s \"${value}\"'", "f() { printf %s \"${value}\"; }; f"] {
            #expect(try await output(source, hostile) == hostile, "\(source)")
        }
        #expect(try await output("echo the task is ${value}", "web-1; id") == "the task is web-1; id\n")
        #expect(try await output("${constant} two", "") == "one\ntwo\n")
    }

    @Test func `harmless values reach every place in a command`() async throws {
        #expect(try await output("cat <<'END'\n${value}\nEND\n", "SWMTKN-1-a_b.c:2377") == "SWMTKN-1-a_b.c:2377\n")
    }

    static let special = "it's \"a\" b? c&d $(id) `id` \\ ;|<>\nsecond line"

    @Test(arguments: [
        "printf %s '${value}'", "x='${value}' && printf %s \"$x\"", "f() { printf %s '${value}'; }; f | cat",
        "cat <<'END'\n${value}\nEND", "cat <<-\\END | cat\n\t${value}\n\tEND\n", "for x in '${value}'; do printf %s \"$x\"; done",
        "if [ -n '${value}' ]; then printf %s \"$(printf %s '${value}')\"; fi  # it's a comment",
        "case x in x) printf %s '${value}' ;; esac", "(( 1 << 2 )); sudo() { \"$@\"; }; sudo printf %s '${value}'",
    ])
    func `a captured value reaches single quotes and quoted here-documents`(source: String) async throws {
        #expect(try await output(source, Self.special).trimmed == Self.special)
        #expect(try await output(source, "hello world").trimmed == "hello world")
    }

    @Test(arguments: [
        "sh -c 'printf %s \"${value}\"'", "bash -lc 'printf %s \"${value}\"'", "env -i bash -c 'printf %s \"${value}\"'",
        "bash <<'END'\nprintf %s \"${value}\"\nEND", "cat <<'END' | env -i bash -s\nprintf %s \"${value}\"\nEND",
        "ssh() { shift; env -i bash -c \"$*\"; }; ssh node 'printf %s \"${value}\"'",
        "ssh() { env -i bash; }; ssh node <<'END'\nprintf %s \"${value}\"\nEND",
        "ssh() { shift; env -i bash -c \"$*\"; }; ssh node cat <<'END'\n${value}\nEND",
        "docker() { shift 2; env -i \"$@\"; }; docker exec web sh -c 'printf %s \"${value}\"'",
        "retry() { eval \"$1\"; }; retry 'printf %s \"${value}\"'", "eval 'printf %s \"${value}\"'",
    ])
    func `a script for another shell gets captured values as data`(source: String) async throws {
        #expect(try await output(source, Self.special).trimmed == Self.special)
    }

    @Test(arguments: [
        "awk 'BEGIN { print \"${value}\" }'", "echo 'echo ${value}' | sh", "eval \"$(echo 'echo ${value}')\"",
        "xargs -I{} {} <<< '${value}'",
        "cat <<'END'\n${value}\nEND",
    ])
    func `a captured value ends no text that a program runs`(source: String) async throws {
        for value in ["\"; system(\"echo pwned\"); \"", "x; echo pwned", "$(echo pwned)", "x\nEND\necho pwned"] {
            let lines = try await output(source, value).split(separator: "\n")
            #expect(!lines.contains("pwned") && !lines.contains("x pwned"), "\(value)")
        }
    }

    @Test func `a pattern of awk may have spaces`() async throws {
        #expect(try await output("printf 'a b\\nc\\n' | awk '/^${value}$/ { print \"found\" }'", "a b") == "found\n")
    }

    @Test(arguments: ["printf %s '${value}' | wc -c", "printf %s \"${value}\" | wc -c", "wc -c <<'END'\n${value}\nEND"])
    func `a captured value can be large`(source: String) async throws {
        for value in [String(repeating: "x", count: 300_000), String(repeating: "x 'y' ", count: 50_000)] {
            let command = VariableText(source).command(isConstant: { _ in false }) { _ in value }
            let session = try HostSession(directory: URL(filePath: "/tmp"))
            let result = try await session.run(
                command, with: FakeFleet(), input: nil, timeout: .seconds(60), output: { _, _ in })
            #expect(Int(result.text.trimmed).map { $0 / 10 } == 30_000, "\(result.errorText.prefix(500))")
        }
    }

    @Test func `random values reach the shell unchanged`() async throws {
        var random = SeededRandom(seed: 7)
        let values = (0..<300).map { _ in
            let characters = (0..<Int.random(in: 1...12, using: &random)).map { _ in
                "abz09 '\"\\$`;&|<>(){}[]*?~#!%=\t\n\r\u{1B}é".randomElement(using: &random) ?? " "
            }
            return String(characters)
        }
        let script = values.map { value in
            VariableText("printf '%s\\0' \"${x}\"\n").command(isConstant: { _ in false }) { _ in value }
        }
        let output = try await FakeFleet.bash(script.joined(), URL(filePath: "/tmp"), .init(), nil).text
        #expect(output == values.map { $0 + "\0" }.joined())
    }

    @Test(arguments: [
        ("mytool '${x}'", true), ("sh -c \"mytool '${x}'\"", false), ("ssh a <<'END'\\nmytool '${x}'\\nEND", true),
        ("echo '${x}'", false),
        ("mytool \"${x}\"", false), ("mytool '${constant}'", false),
    ])
    func `a value that would not reach its program is named`(command: String, isLost: Bool) throws {
        let file = """
            name: t
            managers: 1
            variables: {constant: a b}
            steps:
              - {on: host, run: echo a b, capture: {x: {whole: true}}}
              - {on: host, run: "\(command.replacing("\"", with: "\\\""))"}
            """
        let warnings = try #require(TopologyReader.read(file).topology).lostValues
        #expect(warnings.map(\.line) == (isLost ? [6] : []))
    }

    @Test func `values in patterns match literally`() throws {
        let fill: Fill = { VariableText($0).filled { _ in "192.168.99.1" } }
        func matches(_ text: String) throws -> Bool {
            try TextExpectation(selection: .stdout, patterns: [try Pattern(template: "^${ip}$")]).mismatches(
                Outcome(stdout: text), fill
            ).isEmpty
        }
        #expect(try matches("192.168.99.1"))
        #expect(try !matches("192x168.99.1"))
    }

    @Test(arguments: [
        #"capture: {v: '${k}=(\d)'}"#, #"expect: {distinct: {pattern: '${k}=(\d)', exactly: 1}}"#,
        "expect: {stdout: {lines: {matching: '^${k}', exactly: 1}}}", "expect: {stdout: {pattern: '^${k}=2'}}",
        "expect: {table: {has: [{where: {NAME: '/^${k}/'}, count: 1}]}}",
    ])
    func `every pattern matches the value of a variable literally`(keys: String) async throws {
        let fixture = LabFixture(FakeFleet { _, _ in CommandResult(stdout: "NAME\naxb=1\na.b=2\n") })
        defer { fixture.end() }
        let text = "name: t\nmachines: {a: none}\nvariables: {k: a.b}\nsteps: [{on: a, run: list, \(keys)}]"
        #expect(try await LabRun(fixture.workspace(text)).run().results.map(\.verdict) == [.passed])
        #expect(TopologyReader.read(text.replacing("${k}", with: "${nope}")).topology == nil)
    }
}
