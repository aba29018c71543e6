import Foundation
import GoFlags
import GoTemplate
import MachineModel

/// A row of `image ls`: an image, a template, a custom layer, a swarmd disk or a lab in the cache.
struct ImageListing: Sendable, Equatable {
    /// `node`, `containers`, `system`, `template`, `layer`, `swarmd` or `lab`.
    var kind: String
    var digest: String
    /// Bytes on disk.
    var size: Int64
    /// The machines that depend on it.
    var users: [String] = []

    var created: Date?

    /// The following three apply to images. `isCurrent` is false if the recipe has changed since the build.
    var isCurrent: Bool?
    var path: String?
    var contents: [String] = []

    /// The following four apply to templates: the guest image, the size of the machines, and whether they share the template's
    /// memory.
    var image: String?
    var memoryMiB: Int?
    var cpus: Int?
    var sharesMemory: Bool?
    /// The digest of the swarmd disk in a template.
    var swarmd: String?

    /// A cloud image.
    static let systemKind = "system"
    static let templateKind = "template"
    static let layerKind = "layer"
    /// The parked machines of a lab. The name of the lab takes the place of their ``image``.
    static let labKind = "lab"
    /// A disk that installs swarmd in machines.
    static let swarmdKind = Orchestrator.swarmd.rawValue

    var isTemplate: Bool { kind == Self.templateKind }
    var isLayer: Bool { kind == Self.layerKind }
    var isLab: Bool { kind == Self.labKind }
    var isSwarmd: Bool { kind == Self.swarmdKind }

    /// Returns true if the word is a prefix of the digest. The kind may precede it: `node-aa11`.
    func matches(_ word: String) -> Bool {
        let digest = word.hasPrefix("\(kind)-") ? String(word.dropFirst(kind.count + 1)) : word
        return !digest.isEmpty && self.digest.hasPrefix(digest)
    }

    /// Returns true if a parked machine may be based on this image, template, layer or swarmd.
    func mayUnderlie(_ machine: DriverConfiguration) -> Bool {
        // A machine does not record its layer.
        isLayer ? machine.image == image : [machine.image, machine.template, machine.swarmdDigest].contains(digest)
    }

    /// Formats the output of `image ls`.
    static func table(_ rows: [ImageListing]) -> String {
        let lines = rows.map(\.line)
        return TabWriter.listing.format(
            (["KIND\tDIGEST\tCURRENT\tSIZE\tCREATED\tIMAGE\tMEMORY\tCPUS\tUSED BY"] + lines).joined(separator: "\n") + "\n")
    }

    private var line: String {
        [
            kind, digest, isCurrent.map { $0 ? "*" : "-" } ?? "", "\(size / 1_000_000)MB", createdText ?? "", image ?? "",
            memoryMiB.map { "\($0)MiB" } ?? "", cpus.map(String.init) ?? "",
            users.sorted(by: NaturalOrder.precedes).joined(separator: ", "),
        ].joined(separator: "\t")
    }

    private var createdText: String? { created.map { ISO8601DateFormatter().string(from: $0) } }

    /// The output of `image inspect`.
    var value: Value {
        var members = Members([
            ("Kind", .string(kind)), ("Digest", .string(digest)), ("Size", .int(Int(size))),
            ("UsedBy", .strings(users.sorted(by: NaturalOrder.precedes))),
        ])
        if let path { members["Path"] = .string(path) }
        if let createdText { members["Created"] = .string(createdText) }
        if let isCurrent { members["Current"] = .bool(isCurrent) }
        if let image { members["Image"] = .string(image) }
        if let memoryMiB { members["Memory"] = .int(memoryMiB) }
        if let cpus { members["CPUs"] = .int(cpus) }
        if let sharesMemory { members["SharesMemory"] = .bool(sharesMemory) }
        if let swarmd { members["Swarmd"] = .string(swarmd) }
        if !isTemplate, !isLayer, !isSwarmd, !isLab { members["Contents"] = .strings(contents) }
        return .object(members)
    }
}
