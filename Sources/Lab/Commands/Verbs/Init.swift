import ArgumentParser
import Foundation
import LabCore
import LabFile

struct Init: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Write a commented lab.yaml in the current directory.",
        discussion: "If the directory has a Compose file, the lab deploys it, on nodes with the labels that it needs.")

    @Option(
        name: [.short, .long],
        help: ArgumentHelp("Deploy this Compose file instead of the one that is found. May be repeated.", valueName: "file"),
        completion: .file(extensions: ["yaml", "yml"]))
    var composeFile: [String] = []

    func run() async throws {
        let template = try LabTemplate(in: .currentDirectory(), composeFiles: composeFile)
        for warning in template.warnings { Terminal.printError(warning) }
        try template.write()
        let stack = template.composeFiles.isEmpty ? "" : ", which deploys \(template.composeFiles.joined(separator: ", "))"
        Terminal.print("Created \(LabTemplate.fileName)\(stack)\nStart the lab with: lab up")
    }
}
