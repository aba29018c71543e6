import Foundation
import LabFile

/// Finds a lab by its file, by the current folder, or by its name while it is up.
public struct LabLocator: Sendable {
    public struct Found: Sendable {
        public var topology: Topology
        public var file: URL
        public var source: String
        public var warnings: [Diagnostic]
        /// True if ``file`` is a Compose file, and ``source`` is generated.
        var isGenerated = false

        /// True for a lab that comes with Swarmlab.
        public var isShipped: Bool {
            file.resolvingSymlinksInPath().deletingLastPathComponent().path
                == LabLocator.shippedFolder?.resolvingSymlinksInPath().path
        }

        var origin: LabSettings.Origin {
            if isGenerated { return .composeFile }
            return topology.isLesson && !isShipped ? .thirdPartyLesson : .labFile
        }
    }

    /// The intention of a command, which decides how far the search for its lab may go.
    public enum Purpose: Sendable {
        /// Shows a lab, or connects to it. Without a file here, that may be the only lab that is up.
        case looking
        /// Changes or removes a lab, which is never a guess.
        case changing
        /// Makes the machines match the lab file, which therefore has to be valid.
        case creating
        /// Opens a lesson. The name of a shipped one means that one.
        case learning
    }

    let directory: URL
    let store: LabStore
    static let shippedFolder = ShippedFiles.folder("labs", with: "lab.schema.json")

    /// The labs that come with this program, in name order.
    public static func shipped() -> [Topology] {
        guard let shippedFolder, let names = try? FileManager.default.contentsOfDirectory(atPath: shippedFolder.path) else {
            return []
        }
        return names.filter { $0.hasSuffix(".yaml") }.sorted().compactMap {
            try? TopologyReader.read(file: shippedFolder.appending(path: $0)).topology
        }
    }

    /// - Parameter directory: the current folder.
    public init(directory: URL, store: LabStore) {
        self.directory = directory
        self.store = store
    }

    /// - Parameter argument: a file, the name of a lab that is up, or nil for the lab in the current folder.
    /// - Throws: ``LabError`` if no lab matches, ``InvalidLabFile`` if its file has errors.
    public func find(_ argument: String?, for purpose: Purpose = .changing) throws -> Found {
        guard let argument else { return try findHere(for: purpose) }
        let path = argument.hasPrefix("/") ? URL(filePath: argument) : directory.appending(path: argument)
        let looksLikeFile = argument.contains("/") || [".yaml", ".yml"].contains { argument.lowercased().hasSuffix($0) }
        let exists = isFile(path) || isScenario(path)
        if looksLikeFile || (exists && !Names.isLab(argument)) {
            guard exists else { throw LabError("there is no file \(argument)") }
            return try read(path)
        }
        let shipped = (Self.shippedFolder?.appending(path: "\(argument).yaml")).flatMap { isFile($0) ? $0 : nil }
        if let shipped, purpose == .learning { return try read(shipped) }
        if let state = try store.load(argument) { return try read(state, for: purpose) }
        let own = ["\(argument).lab", argument, "labs/\(argument)"].flatMap { ["\($0).yaml", "\($0).yml"] }
            .first { isFile(directory.appending(path: $0)) }
        if let own, let shipped,
            !FileManager.default.contentsEqual(atPath: directory.appending(path: own).path, andPath: shipped.path)
        {
            throw LabError(
                "\"\(argument)\" is both a lab of Swarmlab and a file here; name one of them: ./\(own) or \(shipped.path)")
        }
        if let file = own.map({ directory.appending(path: $0) }) ?? shipped { return try read(file) }
        if isScenario(path) { return try read(path) }
        let up = store.labs().map(\.name)
        let meant = Spelling.closest(to: argument, among: up).map { "; did you mean \"\($0)\"?" } ?? ""
        throw LabError(
            "no lab \"\(argument)\": it is not up and there is no file \(argument).yaml here\(meant)"
                + (up.isEmpty ? "" : "\nLabs that are up: \(up.joined(separator: ", "))"))
    }

    private func findHere(for purpose: Purpose) throws -> Found {
        for name in ["lab.yaml", "lab.yml"] {
            let file = directory.appending(path: name)
            if isFile(file) { return try read(file) }
        }
        let files = ((try? FileManager.default.contentsOfDirectory(atPath: directory.path)) ?? [])
            .filter { $0.hasSuffix(".lab.yaml") || $0.hasSuffix(".lab.yml") }.sorted()
        if files.count == 1 { return try read(directory.appending(path: files[0])) }
        if files.count > 1 { throw LabError("several lab files in this folder (\(files.joined(separator: ", "))); name one") }
        let up = store.labs()
        if purpose == .looking, up.count == 1, let only = up.first { return try read(only, for: purpose) }
        throw LabError(
            "no lab.yaml in this folder; name a lab file"
                + (up.isEmpty ? "" : ", or a lab that is up (\(up.map(\.name).joined(separator: ", ")))"))
    }

    private func read(_ file: URL) throws -> Found {
        do {
            let (topology, source, warnings) = try TopologyReader.read(file: file)
            return Found(topology: topology, file: file.absoluteURL.standardizedFileURL, source: source, warnings: warnings)
        } catch var error as InvalidLabFile {
            // Shows the path relative to the current folder.
            let here = directory.path.hasSuffix("/") ? directory.path : directory.path + "/"
            if error.file.hasPrefix(here) { error.file = String(error.file.dropFirst(here.count)) }
            throw error
        } catch {
            throw LabError("cannot read \(file.path): \(error.localizedDescription)")
        }
    }

    /// Reads the present file of a lab that is up. If that is missing, invalid or of another lab, reads the stored text instead.
    private func read(_ state: LabState, for purpose: Purpose) throws -> Found {
        let file = URL(filePath: state.file)
        let present = Result { try read(file) }
        if case .success(var found) = present, found.topology.name == state.name {
            found.warnings = []
            return found
        }
        let isGenerated = state.settings.origin == .composeFile
        if purpose == .creating, isFile(file), !isGenerated {
            throw LabError(
                "\(state.file) now describes lab \"\(try present.get().topology.name)\"; name that file, or take "
                    + "\"\(state.name)\" down (\(store.command("down", state.name)))")
        }
        return Found(topology: try state.topology(), file: file, source: state.source, warnings: [], isGenerated: isGenerated)
    }

    /// Refuses a file whose lab has the name of another one that is up.
    ///
    /// The file may have moved since. It then has the same text, or it is brought up again, which compares it with the machines.
    public func checkIdentity(of found: Found, for purpose: Purpose) throws {
        guard let state = try store.load(found.topology.name), !state.isFrom(found.file) else { return }
        let isGone = !FileManager.default.fileExists(atPath: state.file)
        guard !isGone || state.source != found.source && ![.creating, .learning].contains(purpose) else { return }
        throw LabError(
            "a lab called \"\(state.name)\" is up from another file, \(state.file); to use that lab, give its name or its file. "
                + "Otherwise take it down first (\(store.command("down", state.name))), or use --instance NAME")
    }

    /// True for the folder of a Katacoda or Killercoda scenario.
    private func isScenario(_ url: URL) -> Bool { isFile(url.appending(path: "index.json")) }

    private func isFile(_ url: URL) -> Bool {
        var isDirectory: ObjCBool = false
        return FileManager.default.fileExists(atPath: url.path, isDirectory: &isDirectory) && !isDirectory.boolValue
    }
}
