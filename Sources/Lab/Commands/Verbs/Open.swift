import ArgumentParser
import Foundation
import LabFile

struct Open: LabVerb {
    static let configuration = CommandConfiguration(
        abstract: "Open the web UI of a running lab in a browser.",
        discussion: """
            The web UI shows machines, tasks and the responses of published ports. It has a terminal for each machine, and can cut \
            power and connections. lab learn --page adds a lesson to it.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var page: PageOptions

    @Option(help: "Language of the web UI, such as en or fr. (default: that of the terminal)")
    var language: String?

    @Flag(help: "With --listen, serve a lab of light machines, on which visitors can become root of this computer.")
    var light = false

    @Argument(help: "Lab file, or name of a lab that is up.", completion: .file(extensions: ["yaml", "yml"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .existing, reads: page.files, writes: [], relay: page.relay) }

    func run() async throws {
        let workspace = try await options.workspace(lab, for: .looking)
        try options.store.loadUp(workspace.name)
        if !page.isLocal, !light { try LightMachineGuard.check(workspace.topology, for: "visitors") }
        let chosen = language ?? LocalizedText.language(of: ProcessInfo.processInfo.environment)
        try await page.serve(workspace, in: options.store, language: chosen, hasLesson: false)
    }
}
