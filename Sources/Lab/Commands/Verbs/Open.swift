import ArgumentParser
import Foundation
import LabFile

struct Open: LabVerb {
    static let configuration = CommandConfiguration(
        abstract: "Show a lab in a browser, while it works.",
        discussion: """
            The page shows machines, tasks and answers at the published ports, has a terminal for each machine, and can cut power and \
            connections. lab learn --page shows a lesson beside them.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var page: PageOptions

    @Option(help: "Language of the page, such as en or fr. (default: that of the terminal)")
    var language: String?

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: page.files, writes: [], relay: page.relay) }

    func run() async throws {
        let workspace = try await options.workspace(lab)
        guard try options.store.load(workspace.name) != nil else {
            throw LabError("lab \"\(workspace.name)\" is not up: \(workspace.command("up"))")
        }
        let chosen = language ?? LocalizedText.language(of: ProcessInfo.processInfo.environment)
        try await page.serve(workspace, in: options.store, language: chosen, hasLesson: false)
    }
}
