import ArgumentParser
import LabCore

struct Load: LabVerb {
    static let configuration = CommandConfiguration(
        abstract: "Make images of this computer available to the machines.",
        discussion: """
            Machines pull the images by the names under which you have built them. Repeat the command after each build. The images are \
            in the registry of all your labs.
            """)

    @OptionGroup var options: LabOptions

    @Argument(help: "Images of the local Docker or Podman, or archives of docker save.", completion: .file(extensions: ["tar"]))
    var images: [String]

    var remote: RemoteUse { .init(lab: nil, placement: .here, reads: images, writes: [], relay: .images(images)) }

    func run() async throws {
        let progress = ProgressPrinter(file: "")
        defer { progress.finish() }
        var fleets: [any Fleet] = []
        for store in options.visibleStores { fleets.append(try await options.fleet(of: store)) }
        try await ImageLoad(fleets) { progress($0) }.run(images)
    }
}
