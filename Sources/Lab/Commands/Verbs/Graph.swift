import ArgumentParser
import Foundation
import LabCore

struct Graph: LabVerb {
    enum Format: String, ExpressibleByArgument, CaseIterable { case svg, mermaid }

    static let configuration = CommandConfiguration(
        abstract: "Draw a lab with its machines, roles and tasks.",
        discussion: "Shows the current state of a lab that is up, and the lab file otherwise.")

    @OptionGroup var options: LabOptions

    @Option(help: "Output format: svg or mermaid.")
    var format = Format.svg

    @Option(name: [.short, .long], help: ArgumentHelp("Write to this file instead of standard output.", valueName: "file"))
    var output: String?

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: [], writes: [output], relay: .output) }

    func run() async throws {
        let found = try options.find(lab, for: .looking)
        let isUp = try options.store.load(found.topology.name) != nil
        // Without a running lab, no connection to libvirt is needed.
        let observed = isUp ? try await SwarmState.capture(options.workspace(lab, for: .looking)) : SwarmState(found.topology)
        let text = format == .svg ? SVGGraph(observed).document : MermaidGraph(observed).document
        guard let output else { return Terminal.write(text, to: .output) }
        try Data(text.utf8).write(to: URL(filePath: output), options: .atomic)
    }
}
