import Foundation
import GoFlags
import GoTemplate
import MachineModel

extension CreateRequest {
    /// Reads the flags that make a machine like a server: system, software, disks, networks and folders.
    mutating func readCustomization(_ flags: ParsedFlags) throws(UsageError) {
        do {
            // The variable is for machines that this program creates.
            let isOwn = try DriverKind(name: driverName) == .libvirt || flags.source(of: "engine-version") == .commandLine
            if isOwn, !flags.string("engine-version").isEmpty {
                customization.engine = try EngineSource(flags.string("engine-version"))
            }
            customization.packages = try flags.strings("provision-package").flatMap(Customization.packages)
            customization.files = try flags.strings("provision-file").map(PathPair.init)
            customization.scripts = try flags.strings("provision-script").map(Self.script)
            customization.isFileServer = flags.bool("file-server")
            disksMB = try flags.strings("extra-disk").map(Self.diskSize)
            cards = try flags.strings("extra-network").map(NetworkCard.init)
            folders = try flags.strings("share").map(PathPair.init)
            try Self.requireSharing(folders)
            if flags.isSet("system") { system = try SystemSource(flags.string("system")) }
            if flags.isSet("user-data") { userData = .file(flags.string("user-data")) }
            hasEngine = !flags.bool("no-engine")
            if system != nil, flags.source(of: "orchestrator") != .commandLine { orchestrator = .engine }
        } catch {
            throw .configuration("\(error)")
        }
        let seconds = ProcessInfo.processInfo.environment[Self.freshVariable].flatMap { TimeInterval($0) }
        freshSince = seconds.map { Date(timeIntervalSince1970: $0) }
        resolvePaths(in: URL(filePath: FileManager.default.currentDirectoryPath))
    }

    /// Adds the folder of VirtualBox's flag. Returns a warning if it cannot be shared: scripts for docker-machine continue without it.
    mutating func readVirtualBoxFolder(_ reader: inout DriverFlagReader) -> String? {
        guard !reader.bool(.noFolder), let text = reader.given(.folder) else { return nil }
        do {
            let all = folders + [try PathPair(text).resolved(in: URL(filePath: FileManager.default.currentDirectoryPath))]
            try Self.requireSharing(all)
            if let problem = PathPair.problem(sharing: all) { throw MachineError.failed(problem) }
            folders = all
            return nil
        } catch { return "--\(reader.lastFlag) has no effect: \(error)." }
    }

    private static func requireSharing(_ folders: [PathPair]) throws {
        guard !folders.isEmpty, ProcessInfo.processInfo.environment["MACHINE_NO_SHARE"] == "1" else { return }
        throw MachineError.failed(
            "MACHINE_NO_SHARE forbids shared folders, as in a class: copy the files with --provision-file instead")
    }

    private static func script(at path: String) throws -> UserScript {
        guard let text = Customization.script(at: path) else {
            throw MachineError.failed(
                "--provision-script needs the path of a \(Customization.scriptRule), and \(goQuote(path)) is none")
        }
        return UserScript(text)
    }

    private static func diskSize(_ text: String) throws -> Int {
        guard let size = Int(megabytes: text), (1...ResourceLimits.diskMB.upperBound).contains(size) else {
            throw MachineError.failed("--extra-disk needs a size between 1M and 16T, such as 10G, not \(goQuote(text))")
        }
        return size
    }
}
