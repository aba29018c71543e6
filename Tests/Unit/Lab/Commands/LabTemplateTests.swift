import Foundation
import LabFakes
import Testing

@testable import LabCommands
@testable import LabCore
@testable import LabFile

@Suite struct LabTemplateTests {
    /// Runs `lab init` in a new directory with these files, and reads the result.
    private func initialize(_ name: String = "shop", files: [String: String] = [:], composeFiles: [String] = []) throws
        -> (lab: Topology, text: String, warnings: [String])
    {
        let parent = TestFolder.path()
        defer { try? FileManager.default.removeItem(at: parent) }
        let directory = parent.appending(path: name)
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        for (file, text) in files { try Data(text.utf8).write(to: directory.appending(path: file)) }
        let template = try LabTemplate(in: directory, composeFiles: composeFiles)
        try template.write()
        let (lab, text, _) = try TopologyReader.read(file: directory.appending(path: "lab.yaml"))
        return (lab, text, template.warnings)
    }

    @Test(arguments: [
        ("My Shop_v2", "my-shop-v2"), ("магазин", "lab"), (".hidden", "hidden"), ("2027", "2027"), ("null", "null"),
    ])
    func `the lab is named after the directory`(directory: String, name: String) throws {
        let lab = try initialize(directory).lab
        #expect(lab.name == name && lab.machines.count == 3 && lab.setup.isEmpty)
    }

    @Test func `the commented examples are valid`() throws {
        let text = try initialize().text.replacing(#/(?m)^# (orchestrator:|allow:|setup:|  -)/#) { String($0.1) }
        let lab = try #require(TopologyReader.read(text).topology)
        #expect(lab.orchestrator == .engine && lab.allowed?.count == 1 && lab.setup.count == 1)
    }

    @Test func `a Compose file is deployed on nodes with its labels`() throws {
        let stack = "services: {db: {image: postgres, deploy: {placement: {constraints: [node.labels.disk == ssd]}}}}"
        let result = try initialize(files: ["docker-compose.yml": stack, "stack.yml": ""])
        #expect(result.text.contains(#"deploy: ["docker-compose.yml"]"#))
        #expect(result.lab.machines.contains { $0.labels["disk"] == "ssd" })
    }

    @Test func `a stack that cannot be read yet is deployed with a warning`() throws {
        let files = ["a: #b.yml": "services: {web: {image: '${NO_SUCH_IMAGE:?}'}}"]
        let result = try initialize(files: files, composeFiles: ["a: #b.yml"])
        #expect(result.warnings.count == 1 && result.lab.deploysStacks)
    }

    @Test(arguments: ["lab.yaml", "lab.yml"])
    func `an existing lab file is kept`(name: String) {
        #expect(throws: LabError.self) { try initialize(files: [name: "mine"]) }
    }
}
