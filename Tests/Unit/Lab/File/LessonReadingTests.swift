import Testing

@testable import LabFile

@Suite struct LessonReadingTests {
    private func read(_ steps: String) -> (topology: Topology?, diagnostics: [Diagnostic]) {
        TopologyReader.read("name: t\nmachines: {a: {role: none}}\nsteps:\n" + steps)
    }

    private func message(_ steps: String) -> String { read(steps).diagnostics.first.map { "\($0.line): \($0.message)" } ?? "" }

    @Test func `texts, hints and messages are read in all languages`() throws {
        let result = read(
            """
              - text: {en: "Create it: ${run}", fr_FR: "Créez-le : ${run}"}
                hint: {en: [one, two], fr: [un]}
                on: a
                run: create
                check:
                  - {on: a, run: list, expect: {stdout: it}, missing: {en: missing, fr: manque}}
                  - {expect: {http: {url: 'http://${machine.a.ip}/'}}}
            """)
        let exercise = try #require(result.topology?.steps.first?.exercise, "\(result.diagnostics)")
        #expect(exercise.text["fr_BE.UTF-8"] == "Créez-le : ${run}")
        #expect(exercise.text["de"] == "Create it: ${run}", "the first language serves all others")
        #expect(exercise.hints.map { $0["fr"] } == ["un", "two"])
        #expect(exercise.checks.map(\.probe.action) == [.run("list", on: .machine("a")), .check])
        #expect(exercise.checks.first?.missing?["fr"] == "manque")
    }

    @Test(arguments: [
        (
            "  - {on: a, run: x, check: {on: a, run: y}}",
            "4: \"check\" of step 1 needs a \"text\"; without one, lab does the step itself"
        ),
        (
            "  - {text: see, check: {missing: all}}",
            "4: \"check\" of step 1 examines nothing: it needs \"service\", \"node\", \"run\", or an \"expect\" with \"http\""
        ),
        ("  - {text: \"${run}\"}", "4: ${run} stands for the command of the step, but the step has no \"run\""),
        (
            "  - {text: a, check: {service: web, role: worker}}",
            #"4: "role" of "check" of step 1 does not go with "service"; write another check"#
        ),
        ("  - {text: a, answers: [{text: b}, {text: c}]}", #"4: step 1 needs 2 to 9 "answers", and one with right: true"#),
        (
            "  - {text: a, on: a, run: x, mistakes: [{run: y, says: z}]}",
            #"4: "mistakes" of step 1 needs a "check" that notices it"#
        ),
        (
            "  - {proof: true, on: a, run: x, capture: {a: b}}",
            #"4: step 1 is a "proof", which lessons leave out, so it cannot have "capture""#
        ),
        ("  - {on: host, run: x, files: {a: b}}", #"4: "files" of step 1 needs a "run" on a machine"#),
        ("  - {text: {english: see}}", "4: \"english\" in \"text\" of step 1 is not a language; use a code such as en or fr"),
        (
            "  - {text: see, on: a, run: x, capture: {id: '.+'}}\n  - {on: a, run: \"y ${id}\"}",
            "4: ${id} is captured from a solution, but a learner may use another command: capture it in \"check\" instead"
        ),
    ])
    func `mistakes are explained`(steps: String, expected: String) { #expect(message(steps) == expected) }

    @Test func `a check can capture a variable for later steps`() {
        let result = read(
            """
              - {text: see, on: a, run: x, check: {on: a, run: y, capture: {id: '.+'}}}
              - {on: a, run: "y ${id}"}
            """)
        #expect(result.diagnostics.isEmpty)
    }

    @Test func `a text is split into blocks`() {
        let text = LessonText(
            """
            # The `title`
            One **bold**
            line.

            1. first
               goes on
            2. second

               ```bash on=a
               docker ps \\
                 -a
               ```
            ```
            output
            ```
            | a | b |
            |---|---|
            """)
        #expect(text.title == "The title")
        #expect(
            text.blocks.dropFirst() == [
                .paragraph("One **bold** line."), .item("1.", indentation: 0, "first goes on"),
                .item("2.", indentation: 0, "second"),
                .command("docker ps \\\n  -a", on: .machine("a")), .verbatim("output"), .verbatim("| a | b |\n|---|---|"),
            ])
    }
}
