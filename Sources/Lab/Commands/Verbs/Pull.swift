import ArgumentParser
import LabCore

struct Pull: LabVerb {
    static let configuration = CommandConfiguration(
        abstract: "Download the images of a lab, so that it can run offline later.",
        discussion: """
            The images are kept in a cache that all labs of this host share. Exit status 1 if an \
            image is not complete in that cache afterwards.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var up: UpOptions

    @Argument(help: "Lab or lesson.", completion: .file(extensions: ["yaml", "yml", "md"]))
    var lab: String?

    var remote: RemoteUse { .init(lab: lab, placement: .borrowing, reads: [], writes: [], relay: .output) }

    func run() async throws {
        defer { options.removeUnusedInstance() }
        try await options.withLockedLab(lab, flags: up.flags()) { workspace, progress in
            let isComplete = try await ImagePull(workspace).run { image, state in progress(.note("\(image): \(state)")) }
            progress.finish()
            if !isComplete { throw ExitCode(1) }
        }
    }
}
