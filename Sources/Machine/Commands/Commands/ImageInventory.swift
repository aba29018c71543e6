import MachineCore
import MachineHost
import MachineModel

/// The rows of `image ls`: images, newest first, each followed by its templates, then the custom layers, the swarmd disks
/// and the labs in the cache.
struct ImageInventory: Sendable {
    var rows: [ImageListing]
    /// The reason why templates are missing, in one line; nil if all are listed.
    var templateProblem: String?

    init(rows: [ImageListing], templateProblem: String? = nil) {
        self.rows = rows
        self.templateProblem = templateProblem
    }

    /// Lists the image cache and libvirt's templates. Images are listed even if libvirt cannot be reached.
    init(_ session: Session) async throws {
        let machines = session.machines.all().compactMap { try? $0.machine.get() }
        var images = try ImageCache(store: session.machines.store).entries().map { entry in
            ImageListing(
                kind: entry.kind.rawValue, digest: entry.digest, size: entry.size,
                users: entry.kind == .node ? machines.filter { $0.configuration.driver.image == entry.digest }.map(\.name) : [],
                created: entry.created, isCurrent: entry.isCurrent, path: entry.folder.path, contents: entry.contents)
        }
        images += SystemCache(store: session.machines.store).images().map { image in
            ImageListing(
                kind: ImageListing.systemKind, digest: image.digest, size: image.size,
                users: machines.filter { $0.configuration.driver.image == image.digest }.map(\.name), created: image.created,
                path: image.disk.path, image: String(image.source.prefix { $0 != "#" }).printableLine)
        }
        let labs = session.machines.parked.map { entry in
            ImageListing(
                kind: ImageListing.labKind, digest: entry.id, size: Int64(clamping: entry.note.size), created: entry.note.built,
                path: entry.folder.path, image: entry.note.owner + (entry.store.instanceName.map { "@\($0)" } ?? ""))
        }
        do {
            let templates = try await session.machines.templates().map { template in
                ImageListing(
                    kind: ImageListing.templateKind, digest: template.digest, size: Int64(clamping: template.size),
                    users: template.users,
                    created: template.created, image: template.image, memoryMiB: template.memoryMiB, cpus: template.cpus,
                    sharesMemory: template.sharesMemory, swarmd: template.swarmdDigest)
            }
            let disks = try await session.machines.orchestratorDisks().map { disk in
                ImageListing(
                    kind: ImageListing.swarmdKind, digest: disk.digest, size: Int64(clamping: disk.size), users: disk.users,
                    created: disk.created)
            }
            let layers = try await session.machines.customLayers().map { layer in
                ImageListing(
                    kind: ImageListing.layerKind, digest: layer.digest, size: Int64(clamping: layer.size), users: layer.users,
                    created: layer.created, image: layer.image)
            }
            self.init(rows: Self.ordered(images, templates) + layers + disks + labs)
        } catch let error as CancellationError { throw error } catch {
            self.init(rows: images + labs, templateProblem: "Cannot list templates: \(error)")
        }
    }

    static func ordered(_ images: [ImageListing], _ templates: [ImageListing]) -> [ImageListing] {
        let sorted = templates.sorted {
            ($0.memoryMiB ?? 0, $0.cpus ?? 0, $0.digest) < ($1.memoryMiB ?? 0, $1.cpus ?? 0, $1.digest)
        }
        let known = Set(images.filter { $0.kind == ImageRecipe.Kind.node.rawValue }.map(\.digest))
        return images.flatMap { image in
            [image] + (known.contains(image.digest) ? sorted.filter { $0.image == image.digest } : [])
        } + sorted.filter { !known.contains($0.image ?? "") }
    }

    /// Returns the row that a digest prefix selects.
    ///
    /// - Throws: `MachineError.failed` if no row matches, or several do.
    func find(_ word: String) throws -> ImageListing {
        let found = rows.filter { $0.matches(word) }
        guard let row = found.first else {
            let text = "there is no image \"\(word)\": \"\(Program.name) image ls\" lists them"
            throw MachineError.failed(([text] + [templateProblem].compactMap { $0 }).joined(separator: "\n"))
        }
        guard found.count == 1 else { throw MachineError.failed("\"\(word)\" matches several images: use a longer prefix") }
        return row
    }
}
