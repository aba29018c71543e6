import SeededRandom
import Testing

@testable import GoTemplate

@Suite struct TemplateRobustnessTests {
    @Test func `random bytes never crash the parser`() {
        var random = SeededRandom(seed: 1)
        for _ in 0..<2000 {
            let bytes = (0..<Int.random(in: 0..<60, using: &random)).map { _ in UInt8.random(in: 0...255, using: &random) }
            _ = try? Template("{{" + String(decoding: bytes, as: UTF8.self)).render(machine)
        }
    }

    @Test func `random tokens never crash the parser`() {
        let words = [
            "{{", "}}", "{{-", " -}}", ".Name", ".Driver", ".", "$", "$x", ":=", "=", ",", "|", "(", ")", "if ", "else ", "end",
            "range ", "with ",
            "index ", "len ", "eq ", "printf ", "join ", "split ", "json ", "\"%d\"", "`a`", "1", "-1", "'x'", "nil", "true", " ",
            "\n", "/*", "*/", "{{end}}", "{{.}}",
            "{{if .Name}}", "{{range .HostOptions.Ports}}", "0x", "1e9", "%", "and ", "or ", "not ", "print ",
            ".HostOptions.Labels", "define `x`", "template `x`", "block `x` .", "break", "continue", "slice ", "html ",
        ]
        var random = SeededRandom(seed: 2)
        var understood = 0
        for _ in 0..<5000 {
            let text = (0..<Int.random(in: 1..<14, using: &random)).map { _ in words.randomElement(using: &random) ?? "" }
                .joined()
            if (try? Template(text).render(machine)) != nil { understood += 1 }
        }
        #expect(understood > 100)
    }

    @Test func `deep nesting is rejected before the stack overflows`() {
        let deep = 100_000
        #expect(throws: TemplateError.self) { try Template("{{" + String(repeating: "(", count: deep)) }
        #expect(throws: TemplateError.self) { try Template(String(repeating: "{{if .}}", count: deep)) }
        #expect(throws: TemplateError.self) { try Template("{{if .}}" + String(repeating: "{{else if .}}", count: deep)) }
        let fits = String(repeating: "{{if .Name}}", count: 40) + "x" + String(repeating: "{{end}}", count: 40)
        #expect((try? Template(fits).render(machine)) == "x")
    }

    @Test func `a template with too many steps is stopped`() {
        let template = String(repeating: "{{range $.L}}", count: 20) + "{{.}}" + String(repeating: "{{end}}", count: 20)
        let list: Value = ["L": .array((0..<10).map { .int($0) })]
        #expect {
            try Template(template).render(list)
        } throws: {
            "\($0)".contains("takes too many steps")
        }
        let endless = "{{define `r`}}{{template `r`}}{{template `r`}}{{end}}{{template `r`}}"
        #expect(throws: TemplateError.self) { try Template(endless).render(list) }
        #expect(GoFormat.printf("%999999999999s", [.string("x")]).count == 1000)
    }
}
