import Foundation
import Testing

@testable import LabFile

/// Lab files as people save and copy them.
@Suite struct LabFileTextTests {
    private static let lab = """
        name: two-nodes
        machines:
          node-1: manager
          node-2: worker
        steps:
          - name: list
            on: node-1
            run: |
              docker node ls
              echo "é"

        """

    private func read(_ data: Data) throws -> (topology: Topology, warnings: [Diagnostic]) {
        let file = FileManager.default.temporaryDirectory.appending(path: "\(UUID().uuidString).yaml")
        defer { try? FileManager.default.removeItem(at: file) }
        try data.write(to: file)
        let (topology, _, warnings) = try TopologyReader.read(file: file)
        return (topology, warnings)
    }

    private func checkSame(_ data: Data) throws {
        let (topology, warnings) = try read(data)
        let expected = try #require(TopologyReader.read(Self.lab).topology)
        #expect(warnings.isEmpty)
        #expect(topology.name == expected.name)
        #expect(topology.machines.map(\.name) == expected.machines.map(\.name))
        #expect(topology.steps.map(\.action) == expected.steps.map(\.action))
    }

    @Test(arguments: [String.Encoding.utf16LittleEndian, .utf16BigEndian])
    func `a file in UTF-16 needs a byte order mark`(encoding: String.Encoding) throws {
        try checkSame(try #require(("\u{FEFF}" + Self.lab).data(using: encoding)))
        let unmarked = try #require("name: t\n".data(using: encoding))
        let error = #expect(throws: InvalidLabFile.self) { try read(unmarked) }
        #expect(error?.description.contains("save it with the encoding UTF-8") == true)
    }

    @Test(
        arguments: [
            { "\u{FEFF}" + $0 }, { $0.replacing("\n", with: "\r\n") }, { $0.replacing("\n", with: "\r") },
            { $0.replacing(" ", with: "\u{A0}") }, { $0.replacing("name: ", with: "name:\u{202F}") },
            { $0.replacing("ls", with: "\u{200B}ls") },
            { "```yaml\n\($0)```\n" }, { "~~~\r\n" + $0.replacing("\n", with: "\r\n") + "~~~" }, { "\n```\n\($0)" },
            { "\($0)```\n" },
            { "Here is the lab: two nodes\n\n```yaml\n\($0)```\n\nRun it with `lab run`.\n" },
            { "  ```yaml\n" + $0.replacing(/(?m)^/, with: "  ") + "\n  ```\n" },
        ] as [@Sendable (String) -> String])
    func `a copied or converted file is the same lab`(change: @Sendable (String) -> String) throws {
        try checkSame(Data(change(Self.lab).utf8))
    }

    @Test func `words of the lab file may be capitalized`() {
        let text = "name: t\norchestrator: Engine\nmachines: {a: Manager, b: {availability: Drain}}\nsteps: [{suspend: True}]\n"
        #expect(TopologyReader.read(text).diagnostics.isEmpty)
        #expect(TopologyReader.read(text).topology?.orchestrator == .engine)
    }

    @Test func `diagnostics have the lines of the file`() {
        let text = "```yaml\r\nname: t\r\nmachines:\r\n  a: manger\r\n```"
        #expect(TopologyReader.read(text).diagnostics.map { "\($0.line):\($0.column)" } == ["4:6"])
    }

    @Test(arguments: [
        Mistake("name: t\nmachines:\n\ta: manager\n", "3:1", "tab", "spaces"),
        Mistake("name: t\nmachines:\n  a: manager\n\tb: worker\n", "4:1", "tab", "spaces"),
        Mistake("name: t\nmachines: {a: manager}\nsteps:\n  - run: |\n      ls\n\ton: a\n", "6:1", "tab", "spaces"),
        Mistake("name: t\nmachines: {a: manager}\nsteps:\n  -\trun: ls\n", "4:4", "tab", "spaces"),
        Mistake("name: “two-nodes”\nmachines: {a: manager}\n", "1:7", "“", "typographic quote", "\""),
        Mistake("name: t\ndescription: “nodes: two”\nmachines: {a: manager}\n", "2:14", "“", "typographic quote"),
        Mistake("name: t\nmachines: {a: manager}\nx\u{1B}: y\n", "3:2", "U+001B"),
        Mistake("```\nname: a\n```\n```\nname: b\n```\n", "4:1", "second code block"),
        Mistake("services:\n  web:\n    image: nginx\n", "1:1", "Compose", "docker stack deploy", "lab up"),
        Mistake("name: web\nservices: {web: {image: nginx}}\n", "1:1", "Compose", "docker stack deploy"),
        Mistake("web:\n  image: nginx\n  ports: [\"80:80\"]\n", "1:1", "Compose"),
        Mistake("apiVersion: v1\nkind: Pod\n", "1:1", "Kubernetes"),
        Mistake("<!DOCTYPE html>\n<html>\n", "1:1", "web page", "Raw"),
    ])
    func `the message names the cause`(mistake: Mistake) throws {
        let diagnostics = TopologyReader.read(mistake.text).diagnostics
        #expect(diagnostics.count == 1, "\(diagnostics)")
        let diagnostic = try #require(diagnostics.first)
        #expect("\(diagnostic.line):\(diagnostic.column)" == mistake.position)
        for term in mistake.terms { #expect(diagnostic.message.contains(term), "\(diagnostic.message)") }
    }

    @Test func `a file in an old encoding is reported with the place`() throws {
        let data = try #require("name: t\ndescription: été\n".data(using: .windowsCP1252))
        let error = #expect(throws: InvalidLabFile.self) { try read(data) }
        #expect(error?.diagnostics.map { "\($0.line):\($0.column)" } == ["2:14"])
        #expect(error?.description.contains("UTF-8") == true)
    }

    @Test(arguments: ["docker service create --name “web” nginx", "docker service create —name web nginx"])
    func `typographic characters in commands are warnings`(command: String) throws {
        let text = "name: t\nmachines: {a: manager}\nsteps:\n  - on: a\n    run: \(command)\n"
        let (topology, diagnostics) = TopologyReader.read(text)
        #expect(topology != nil)
        #expect(diagnostics.map(\.severity) == [.warning])
        let character = command.contains("“") ? "“" : "—"
        let column = try #require(text.split(separator: "\n")[4].firstIndex(of: Character(character)))
        #expect(diagnostics.first?.line == 5)
        #expect(diagnostics.first?.column == text.split(separator: "\n")[4][..<column].count + 1)
    }

    @Test(arguments: ["echo \"il dit “bonjour” – l’été\"", "echo l’été", "echo a - b", "printf '«%s»' x"])
    func `texts in other languages have no warnings`(command: String) {
        let text = "name: t\nmachines: {a: manager}\nsteps:\n  - on: a\n    run: |\n      \(command)\n"
        #expect(TopologyReader.read(text).diagnostics.isEmpty)
    }
}
