import Basics
import Foundation
import MachineHost
import MachineModel
import Processes

/// The engines that were downloaded or unpacked, in `cache/engines/`. Each is an archive in the form of Docker's static ones.
public struct EngineCache: Sendable {
    private let folder: URL

    public init(store: MachineStore) { folder = store.cache.appending(path: "engines") }

    /// Checks that this host has a way to get an engine, without using the network.
    ///
    /// - Throws: `MachineError.failed` with the command that solves it.
    public func check(_ source: EngineSource) throws {
        guard let (archive, _) = try plan(for: source, trustsDownload: false),
            !FileManager.default.fileExists(atPath: archive.path)
        else { return }
        switch source.origin {
        case .debian where Self.canFetchDebianPackages, .image, .file, .download: return
        case .debian(_, let version), .release(let version):
            guard EngineRelease(version)?.sha256 == nil else { return }
            throw MachineError.failed("cannot get Docker \(source): \(Self.missingDigest(of: source))")
        }
    }

    /// Returns the archive of an engine; nil for that of the guest image. Concurrent processes fetch it only once.
    ///
    /// - Parameter trustsDownload: accepts Docker's static archive even if its digest is unknown.
    /// - Throws: `MachineError.failed` if the source cannot be had, or has no engine for this processor.
    public func archive(for source: EngineSource, trustsDownload: Bool = false, log: Log) async throws -> URL? {
        guard let (archive, arguments) = try plan(for: source, trustsDownload: trustsDownload) else { return nil }
        if !trustsDownload { try check(source) }
        if FileManager.default.fileExists(atPath: archive.path) { return archive }
        let lock = try await FileLock.acquire(folder.appending(path: ".lock"))
        defer { withExtendedLifetime(lock) {} }
        if FileManager.default.fileExists(atPath: archive.path) { return archive }

        log("\(source.path == nil ? "Downloading" : "Unpacking") Docker \(source), once...")
        let work = folder.appending(path: MachineStore.workPrefix + "fetching")
        try? FileManager.default.removeItem(at: work)
        try MachineStore.makeFolder(work)
        defer { try? FileManager.default.removeItem(at: work) }
        let script = ShellScript([PackageResources.download_sh, PackageResources.fetch_engine_sh])
        var fetch = Command("bash", ["-c", script.text, "bash"] + arguments)
        fetch.directory = work
        fetch.environment["NO_DIGEST"] = Self.missingDigest(of: source)
        let result = try await fetch.run()
        guard result.succeeded else {
            let reason = result.errorText.trimmingCharacters(in: .whitespacesAndNewlines).suffix(1000)
            throw MachineError.failed("cannot get Docker \(source): \(reason)")
        }
        for line in result.text.split(separator: "\n") { log(String(line)) }
        try Self.checkPrograms(in: work.appending(path: "docker"), of: source)
        let packed = work.appending(path: "engine.tar")
        try await Command("tar", ["-cf", packed.path, "--owner=0", "--group=0", "-C", work.path, "docker"]).output()
        try FileHandle(forUpdating: packed).synchronize()
        try FileManager.default.moveItem(at: packed, to: archive)
        return archive
    }

    /// Returns the place of an engine in the cache, and the arguments of `fetch-engine.sh`; nil for the engine of the guest image.
    private func plan(for source: EngineSource, trustsDownload: Bool) throws -> (archive: URL, arguments: [String])? {
        func archive(_ name: String) -> URL { folder.appending(path: "docker-\(name).tar") }
        switch source.origin {
        case .image: return nil
        case .debian(let suite, let version):
            let series = version.split(separator: ".").prefix(2).joined(separator: ".")
            return (archive(series), ["debian", suite, series] + (try Self.download(version, isTrusted: trustsDownload)))
        case .release(let version):
            return (archive(version), ["download"] + (try Self.download(version, isTrusted: trustsDownload)))
        case .file(let path): return (archive(try Self.fingerprint(of: path)), ["file", path])
        case .download(let url, let sha256): return (archive(String(sha256.prefix(24))), ["download", url, sha256])
        }
    }

    private static var canFetchDebianPackages: Bool {
        Command.path(of: "apt-get") != nil
            && FileManager.default.isReadableFile(atPath: "/usr/share/keyrings/debian-archive-keyring.gpg")
    }

    private static func missingDigest(of source: EngineSource) -> String {
        "this build has no digest to verify Docker's static archive. To download it unverified, run: "
            + "\(Program.name) image engine --trust \(ShellWord.quote(source.description))"
    }

    /// Returns the address and the digest of a version's static archive, for `fetch-engine.sh`.
    private static func download(_ version: String, isTrusted: Bool) throws -> [String] {
        guard let release = EngineRelease(version) else {
            throw MachineError.failed("Docker has no archive of version \(version) for this processor: give the path of one")
        }
        return [release.url, release.sha256 ?? (isTrusted ? "any" : "")]
    }

    private static func checkPrograms(in folder: URL, of source: EngineSource) throws {
        let names = try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted()
        guard names.contains("dockerd") else {
            throw MachineError.failed(
                "\(source) contains no dockerd: give Docker's static archive, or a folder with its packages docker-ce, docker-ce-cli "
                    + "and containerd.io")
        }
        for name in names where ProgramFile(try Data(contentsOf: folder.appending(path: name), options: .mappedIfSafe)) == nil {
            let architecture = Architecture.host.rawValue
            throw MachineError.failed(
                "\(name) in \(source) is not a program for Linux on \(architecture): download Docker for \(architecture)")
        }
    }

    private static func fingerprint(of path: String) throws -> String {
        guard FileManager.default.fileExists(atPath: path) else {
            throw MachineError.failed("there is no engine at \(path): give a version such as 28, or the path of Docker's archive")
        }
        return FileDigests.fingerprint(of: path)
    }
}
