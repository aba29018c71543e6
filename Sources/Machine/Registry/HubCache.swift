import Foundation
import MachineHost

/// The images that machines have pulled from Docker Hub. They never expire.
///
/// The registries of all networks share the files. Locks ensure that each is downloaded once, however many machines ask at the same time.
package struct HubCache: Sendable {
    let store: MachineStore

    package init(store: MachineStore) { self.store = store }

    var storage: RegistryStorage { RegistryStorage(folder: store.cache.appending(path: "registry")) }

    /// Seconds for which Docker Hub's answer about a tag holds.
    private static let freshness: TimeInterval = 30

    /// Returns the manifest to which a tag leads on Docker Hub, and stores it.
    ///
    /// - Throws: ``HubClient/Failure``.
    func digest(of repository: String, tag: String) async throws -> ContentDigest {
        let lock = try await lock("tag", ContentDigest(of: Data("\(repository):\(tag)".utf8)))
        defer { withExtendedLifetime(lock) {} }
        if let known = storage.digest(of: repository, tag: tag),
            Self.isRecent(storage.date(of: repository, tag: tag), Self.freshness)
        {
            return known
        }
        let digest = try await notingSilence { try await $0.digest(of: repository, tag: tag) }
        try await fetch(.manifest, digest, of: repository)
        // Engines no longer read the first format of manifests, which images like progrium/consul have.
        guard ImageManifest(file: storage.file(of: digest)) != nil else { throw HubClient.Failure.missing }
        try storage.setTag(tag, of: repository, to: digest)
        return digest
    }

    /// Downloads a manifest or a layer unless it is there.
    ///
    /// - Throws: ``HubClient/Failure``.
    func fetch(_ kind: HubClient.Kind, _ digest: ContentDigest, of repository: String) async throws {
        guard !storage.contains(digest) else { return }
        let lock = try await lock("file", digest)
        defer { withExtendedLifetime(lock) {} }
        guard !storage.contains(digest) else { return }
        let file = partialFile(of: digest)
        defer { try? FileManager.default.removeItem(at: file) }
        try await client().download(kind, digest, of: repository, to: file)
        try await blocking {
            guard try ContentDigest(ofFile: file) == digest else {
                throw HubClient.Failure.refused("sent other content for \(digest)")
            }
            try storage.add(file, as: digest)
        }
    }

    /// The file that grows during a download.
    func partialFile(of digest: ContentDigest) -> URL { work.appending(path: digest.hex) }

    /// Returns a sentence that says why no images can be downloaded; nil if Docker Hub answers.
    package func obstacle() async -> String? {
        do { try await notingSilence { try await $0.ping() } } catch let failure as HubClient.Failure {
            return describe(failure)
        } catch { return "\(error)" }
        return nil
    }

    func describe(_ failure: HubClient.Failure) -> String {
        "\((try? RegistrySettings(store: store))?.title ?? "Docker Hub") \(failure)"
    }

    // MARK: - A network that drops packets

    /// Names an upstream after a timeout. While the file is recent, pulls do not wait for that upstream.
    private var silenceFile: URL { work.appending(path: "silent") }
    private static let silence: TimeInterval = 60

    /// Asks a silent upstream again and again, so that pulls do not have to. Runs until the task is cancelled.
    func watch() async throws {
        while true {
            try await Task.sleep(for: .seconds(5))
            guard let settings = try? RegistrySettings(store: store), isSilent(settings),
                !Self.isRecent(silenceFile.modificationDate, 5),
                let lock = try? FileLock.tryAcquire(work.appending(path: "watch.lock"))
            else { continue }
            defer { withExtendedLifetime(lock) {} }
            do { try await HubClient(settings: settings).ping(connectingWithin: 10) } catch HubClient.Failure.unreachable(_, true)
            {
                noteSilence(of: settings)
                continue
            } catch {}
            try? FileManager.default.removeItem(at: silenceFile)
        }
    }

    private func client() throws -> HubClient {
        let settings = try RegistrySettings(store: store)
        guard !isSilent(settings) else { throw HubClient.Failure.unreachable("it does not answer", isSilent: true) }
        return HubClient(settings: settings)
    }

    private func notingSilence<Value>(_ body: (HubClient) async throws -> Value) async throws -> Value {
        let client = try client()
        do { return try await body(client) } catch let failure as HubClient.Failure {
            if case .unreachable(_, isSilent: true) = failure { noteSilence(of: client.settings) }
            throw failure
        }
    }

    private func isSilent(_ settings: RegistrySettings) -> Bool {
        Self.isRecent(silenceFile.modificationDate, Self.silence)
            && (try? String(contentsOf: silenceFile, encoding: .utf8)) == settings.upstream
    }

    private func noteSilence(of settings: RegistrySettings) {
        try? MachineStore.makeFolder(work)
        try? Data(settings.upstream.utf8).write(to: silenceFile, options: .atomic)
    }

    // MARK: - Parts

    private var work: URL { storage.folder.appending(path: "downloads") }

    /// Locks are shared by all digests with the same beginning, so that machines cannot create any number of files.
    private func lock(_ kind: String, _ digest: ContentDigest) async throws -> FileLock {
        try await FileLock.acquire(work.appending(path: "\(kind)-\(digest.hex.prefix(3)).lock"))
    }

    /// A time in the future is not recent: the clock was corrected.
    private static func isRecent(_ date: Date?, _ seconds: TimeInterval) -> Bool {
        date.map { (-1...seconds).contains(-$0.timeIntervalSinceNow) } ?? false
    }
}
