import Foundation
import MachineHost
import MachineModel

/// The images in the ``HubCache``, and the room that they take.
///
/// A full cache takes nothing new, and evicts no image that has a name: a student's pull must not cost the trainer tomorrow's lesson.
public struct CacheContents: Sendable {
    public struct Image: Sendable, Equatable {
        /// The name with its tag, such as `nginx:latest`.
        public var name: String
        /// Includes the layers that it shares with others.
        public var bytes: UInt64
        /// True if machines can pull it without a network.
        public var isComplete: Bool
        /// The last time at which Docker Hub was asked about it.
        public var date: Date
    }

    private let hub: HubCache
    private var storage: RegistryStorage { hub.storage }

    public init(store: MachineStore) { hub = HubCache(store: store) }

    static let full = HubClient.Failure.refused(
        "has files that do not fit into the cache: \"\(Program.name) registry rm\" makes room, and \"\(Program.name) registry limit\" gives it more"
    )

    /// Seconds after which a full cache deletes a file that belongs to no tag. Until then, a pull may need it.
    private static let grace: TimeInterval = 24 * 3600

    public var images: [Image] {
        tags.map { repository, tag in
            Image(
                name: Self.name(of: repository, tag: tag),
                bytes: parts(of: repository, tag: tag).reduce(0) { $0 + storage.file(of: $1).fileSize },
                isComplete: storage.completeDigest(of: repository, tag: tag) != nil,
                date: storage.date(of: repository, tag: tag) ?? Date())
        }.sorted { $0.name < $1.name }
    }

    /// The size of all files, including incomplete ones and those of images that were pulled by their digest.
    public var bytes: UInt64 { (storage.digests.map(storage.file) + partialFiles).reduce(0) { $0 + $1.fileSize } }

    /// Removes images, with the files that no other one has.
    ///
    /// - Throws: `MachineError.failed` if one is not in the cache. Nothing has changed then.
    public func remove(_ names: [String]) throws {
        let places = try Set(names.map(LoadedImage.tagged)).map { name in
            let onHub = (repository: LoadedImage.repository(of: name), tag: LoadedImage.tag(of: name))
            guard let place = tags.first(where: { $0 == onHub || Self.name(of: $0.repository, tag: $0.tag) == name }) else {
                throw MachineError.failed(
                    "\(name.printable) is not in the cache: \"\(Program.name) registry ls\" lists its images")
            }
            return place
        }
        let files = Set(places.flatMap(parts))
        for (repository, tag) in places { try storage.removeTag(tag, of: repository) }
        for digest in files.subtracting(tags.flatMap(parts)) { try storage.remove(digest) }
    }

    public func removeAll() throws {
        for (repository, tag) in tags { try storage.removeTag(tag, of: repository) }
        try removeUntagged(before: .distantFuture)
    }

    /// Returns the bytes that the cache can still take.
    ///
    /// - Throws: ``full``.
    func makeRoom() throws -> UInt64 {
        let limit = UInt64(try RegistrySettings(store: hub.store).cacheLimitMB) << 20
        var used = bytes
        if used > limit / 10 * 9 {
            // Another registry may be deleting the same files.
            try? removeUntagged(before: Date(timeIntervalSinceNow: -Self.grace))
            used = bytes
        }
        guard used < limit else { throw Self.full }
        return limit - used
    }

    private func removeUntagged(before date: Date) throws {
        func isOld(_ file: URL) -> Bool { file.modificationDate.map { $0 < date } ?? false }
        for digest in Set(storage.digests).subtracting(tags.flatMap(parts)) where isOld(storage.file(of: digest)) {
            try storage.remove(digest)
        }
        for file in partialFiles where isOld(file) { try FileManager.default.removeItem(at: file) }
    }

    private static func name(of repository: String, tag: String) -> String {
        "\(repository.trimmingPrefix("library/").trimmingPrefix(ForeignRegistry.mark)):\(tag)"
    }

    private var tags: [(repository: String, tag: String)] {
        storage.repositories.flatMap { repository in storage.tags(of: repository).map { (repository, $0) } }
    }

    private func parts(of repository: String, tag: String) -> Set<ContentDigest> {
        let images = [storage.digest(of: repository, tag: tag), storage.completeDigest(of: repository, tag: tag)]
        return Set(images.compactMap(\.self).flatMap(storage.parts))
    }

    private var partialFiles: [URL] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: hub.work.path)) ?? []
        return names.compactMap { ContentDigest("sha256:\($0)") }.map(hub.partialFile)
    }
}
