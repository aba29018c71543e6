import ArgumentParser
import Foundation
import LabCore
import LabFile

struct Load: ReportingVerb {
    struct Result: Report {
        let images: [String]
    }

    static let configuration = CommandConfiguration(
        abstract: "Make images of this host available to the machines.",
        discussion: """
            Machines pull the images by the names under which you have built them. Repeat the command after each build. With --lab, or \
            with an --instance that has labs, the images belong to these labs and are removed with them. Otherwise all your labs can \
            pull the images until you run lab load --remove.
            """)

    @OptionGroup var options: LabOptions
    @OptionGroup var output: OutputOptions

    @Option(help: ArgumentHelp("Load the images only for this lab, which is up.", valueName: "lab"))
    var lab: String?

    @Flag(help: "List the loaded images.")
    var list = false

    @Flag(help: "Remove the loaded images with these names. Machines keep the copies that they have pulled.")
    var remove = false

    @Argument(help: "Images of the local Docker or Podman, or archives of docker save.", completion: .file(extensions: ["tar"]))
    var images: [String] = []

    var remote: RemoteUse {
        let sent = remove ? [] : images
        return .init(lab: lab, placement: lab == nil ? .here : .existing, reads: sent, writes: [], relay: .images(sent))
    }

    func validate() throws {
        guard list == images.isEmpty, !(list && remove) else { throw ValidationError("Name images, or use --list alone") }
    }

    func perform() async throws -> Result {
        if list {
            let rows = rows
            Terminal.print(Terminal.table([["IMAGE", "ID", "LOADED", "FOR"]] + rows))
            return Result(images: rows.map { $0[0] })
        }
        let owners = try (lab ?? labOfRun).map { [try options.target($0).topology.name] } ?? labsOfInstance
        if remove { try forget(in: owners) } else { try await load(for: owners) }
        return Result(images: images)
    }

    /// The images of a test belong to its lab.
    private var labOfRun: String? { options.defaultLab.flatMap { options.enclosingRun(of: $0) == nil ? nil : $0 } }

    private func load(for owners: [String]) async throws {
        let found = try await LocalImage.find(images, in: URL(filePath: FileManager.default.currentDirectoryPath))
        let progress = ProgressPrinter(file: "")
        defer { progress.finish() }
        var loads: [ImageLoad] = []
        for store in owners.isEmpty ? options.visibleStores : [options.machineStore] {
            loads.append(ImageLoad(try await options.fleet(of: store), store: LabStore(root: store.root)) { progress($0) })
        }
        for image in found {
            if owners.isEmpty { try await ImageLoad.loadForAll(image, in: loads) }
            for owner in owners { try await loads[0].load(image, for: owner) }
        }
        if owners.isEmpty { progress(.note("All labs get this build, until lab load --remove; --lab loads it for one lab")) }
    }

    private var labsOfInstance: [String] { options.chosenInstance == nil ? [] : options.store.labs().map(\.name) }

    private var rows: [[String]] {
        let own = options.visibleStores.flatMap { machines in
            let store = LabStore(root: machines.root)
            return store.labs().map { lab in
                (machines.instanceName.map { "\(lab.name) (\($0))" } ?? lab.name, store.images(of: lab.name))
            }
        }
        return ([("all labs", options.store.sharedImages)] + own).flatMap { owner, images in
            images.all.map { [$0.name, String($0.id.dropFirst("sha256:".count).prefix(12)), "\($0.date.age) ago", owner] }
        }
    }

    private func forget(in owners: [String]) throws {
        let places = owners.isEmpty ? [options.store.sharedImages] : owners.map(options.store.images)
        for name in images {
            guard places.contains(where: { $0.image(named: name) != nil }) else {
                throw LabError("\"\(name)\" was not loaded for \(owners.first ?? "all labs"): see lab load --list")
            }
            for place in places { try place.remove(name) }
            Terminal.print("Removed \(name)")
        }
    }
}
