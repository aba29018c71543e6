import Foundation
import GoFlags
import GoTemplate
import MachineCore
import MachineHost
import MachineModel

/// `image`: manages guest images, templates, container images and swarmd disks.
enum ImageCommands {
    static let verb = Verb(
        group: "image", usage: "Build and manage the guest images",
        [
            Verb(
                "build", usage: "Build the images whose recipes have changed",
                description: "Arguments are node, containers; default is both.", argumentsUsage: "[node|containers]", run: build),
            TemplateCommand.verb,
            Verb(
                "engine", usage: "Fetch a version of Docker in advance, and print the path of its archive",
                description: "Argument is a value of --engine-version. The archive also works on an offline host.",
                argumentsUsage: "version",
                flags: [.bool("trust", usage: "Download Docker's static archive even if its digest is unknown")], run: engine),
            Verb(
                "system", usage: "Fetch a cloud image in advance, and print the path of its disk",
                description: "Argument is a value of --system. The disk also works on an offline host.", argumentsUsage: "system",
                run: system),
            Verb(
                "unpack", usage: "Unpack the files of a guest image and print their folder",
                description:
                    "Containers (create --light) use these files. Argument is the digest of an image; default is the current one.",
                argumentsUsage: "[digest]", run: unpack
            ).hidden,
            Verb(
                "ls", usage: "List built images, templates and cached labs", argumentsUsage: "",
                flags: [.bool("quiet, q", usage: "Print digests only")], run: ls),
            Verb(
                "rm", usage: "Remove unused images, templates and cached labs",
                description: "Arguments are digests; labs stands for all cached labs.", argumentsUsage: "digest...", run: rm),
            Verb(
                "save", usage: "Write images to an archive, for offline hosts",
                description: "Arguments are digests of images; default is the current ones.", argumentsUsage: "[digest...]",
                flags: [.string("output, o", default: "swarmlab-images.tar.zst", usage: "File to write")], run: save),
            Verb("load", usage: "Add the images of an archive", argumentsUsage: "file", run: load),
            Verb(
                "inspect", usage: "Show details of an image or template", argumentsUsage: "[digest]",
                flags: [.string("format, f", usage: "Format the output using the given go template.")], run: inspect),
        ])

    static func build(_ session: Session) async throws -> Int32 {
        let kinds = try session.names.isEmpty ? ImageRecipe.Kind.allCases : session.names.map(kind)
        let cache = ImageCache(store: session.machines.store)
        for kind in kinds {
            let clock = SuspendingClock()
            let start = clock.now
            let built = try await Progress.show { log in try await cache.build(kind) { log("(\(kind)) \($0)...") } }
            let seconds = (clock.now - start).components.seconds
            Terminal.out(
                built.built
                    ? "Built \(kind) image \(built.digest) in \(seconds) s."
                    : "The \(kind) image \(built.digest) is up to date.")
        }
        return 0
    }

    static func engine(_ session: Session) async throws -> Int32 {
        guard session.names.count == 1 else {
            throw UsageError(output: session.invocation.help, message: "Error: Expected one version as an argument")
        }
        let source = try EngineSource(argument: session.names[0])
        let cache = EngineCache(store: session.machines.store)
        let isTrusted = session.invocation.flags.bool("trust")
        if let archive = try await cache.archive(for: source, trustsDownload: isTrusted, log: Terminal.error) {
            Terminal.out(archive.path)
        } else {
            Terminal.error("The guest image contains Docker \(source).")
        }
        return 0
    }

    static func system(_ session: Session) async throws -> Int32 {
        guard session.names.count == 1 else {
            throw UsageError(output: session.invocation.help, message: "Error: Expected one system as an argument")
        }
        let source = try SystemSource(session.names[0]).resolved(in: URL(filePath: FileManager.default.currentDirectoryPath))
        Terminal.out(try await SystemCache(store: session.machines.store).image(for: source, log: Terminal.error).disk.path)
        return 0
    }

    static func unpack(_ session: Session) async throws -> Int32 {
        guard session.names.count <= 1 else {
            throw UsageError(
                output: session.invocation.help, message: "Error: Expected at most one image digest as an argument")
        }
        let cache = ImageCache(store: session.machines.store)
        Terminal.out(try await cache.unpack(cache.guestImage(digest: session.names.first)).path)
        return 0
    }

    static func ls(_ session: Session) async throws -> Int32 {
        let inventory = try await ImageInventory(session)
        if session.invocation.flags.bool("quiet") {
            for row in inventory.rows { Terminal.out(row.digest) }
        } else {
            Terminal.raw(ImageListing.table(inventory.rows))
        }
        if let problem = inventory.templateProblem { Terminal.error(problem) }
        return 0
    }

    static func inspect(_ session: Session) async throws -> Int32 {
        let inventory = try await ImageInventory(session)
        let rows = try session.names.isEmpty ? inventory.rows.filter { $0.isCurrent == true } : session.names.map(inventory.find)
        guard !rows.isEmpty else {
            throw MachineError.failed("no image is built: \"\(session.program) image build\" builds them")
        }
        let values = rows.map(\.value)
        try InspectCommand.show(values.count == 1 ? values[0] : .array(values), session)
        return 0
    }

    static func rm(_ session: Session) async throws -> Int32 {
        guard !session.names.isEmpty else {
            throw UsageError(
                output: session.invocation.help, message: "Error: Expected to get one or more image digests as arguments")
        }
        let inventory = try await ImageInventory(session)
        let rows = try session.names.flatMap { $0 == "labs" ? inventory.rows.filter(\.isLab) : [try inventory.find($0)] }
        let cache = ImageCache(store: session.machines.store)
        // Cached labs depend on templates, templates on layers, and both on their image.
        try await session.machines.evict { entry in
            rows.contains { row in row.digest == entry.id || entry.machines.map(\.driver).contains(where: row.mayUnderlie) }
        }
        for row in rows.filter(\.isTemplate) + rows.filter(\.isLayer) + rows.filter({ !$0.isTemplate && !$0.isLayer }) {
            if row.isTemplate {
                try await session.machines.removeTemplate(row.digest, log: Terminal.out)
            } else if row.isLayer {
                try await session.machines.removeCustomLayer(row.digest)
            } else if row.kind == ImageListing.systemKind {
                try await session.machines.removeSystemImage(row.digest)
            } else if row.isSwarmd {
                try await session.machines.removeOrchestratorDisk(row.digest)
            } else if !row.isLab {
                try await cache.remove(cache.find("\(row.kind)-\(row.digest)"), libvirtURI: session.machines.libvirtURI)
            }
            Terminal.out("Successfully removed \(row.digest)")
        }
        return 0
    }

    static func save(_ session: Session) async throws -> Int32 {
        let cache = ImageCache(store: session.machines.store)
        let entries = try session.names.isEmpty ? cache.entries().filter(\.isCurrent) : session.names.map(cache.find)
        guard !entries.isEmpty else {
            throw MachineError.failed("no image is built: \"\(session.program) image build\" builds them")
        }
        let file = URL(fileURLWithPath: session.invocation.flags.string("output"))
        try await Progress.show { log in
            log("Writing \(entries.map { "\($0.kind) \($0.digest)" }.joined(separator: " and ")) to \(file.path)...")
            try await cache.save(entries, to: file)
        }
        Terminal.out("Saved \(file.path). On the other computer: \(session.program) image load \(file.lastPathComponent)")
        return 0
    }

    static func load(_ session: Session) async throws -> Int32 {
        guard session.names.count == 1 else {
            throw UsageError(output: session.invocation.help, message: "Error: Expected one archive as an argument")
        }
        let cache = ImageCache(store: session.machines.store)
        for image in try await cache.load(URL(fileURLWithPath: session.names[0])) {
            Terminal.out(
                image.isNew
                    ? "Loaded \(image.kind) image \(image.digest)." : "The \(image.kind) image \(image.digest) exists already.")
        }
        return 0
    }

    private static func kind(_ word: String) throws -> ImageRecipe.Kind {
        guard let kind = ImageRecipe.Kind(rawValue: word) else {
            let known = ImageRecipe.Kind.allCases.map(\.rawValue).joined(separator: ", ")
            throw UsageError(message: "Error: Unknown recipe \"\(word)\". Choose from: \(known)")
        }
        return kind
    }
}
