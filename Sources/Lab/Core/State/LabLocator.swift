import Foundation
import LabFile

/// Finds a lab by its file, by the current folder, or by its name while it is up.
public struct LabLocator: Sendable {
    public struct Found: Sendable {
        public var topology: Topology
        public var file: URL
        public var source: String
        public var warnings: [Diagnostic]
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
    public func find(_ argument: String?) throws -> Found {
        guard let argument else { return try findHere() }
        let path = argument.hasPrefix("/") ? URL(filePath: argument) : directory.appending(path: argument)
        let looksLikeFile = argument.contains("/") || [".yaml", ".yml"].contains { argument.lowercased().hasSuffix($0) }
        let exists = isFile(path) || isScenario(path)
        if looksLikeFile || (exists && !Names.isLab(argument)) {
            guard exists else { throw LabError("there is no file \(argument)") }
            return try read(path)
        }
        if let state = try store.load(argument) { return try read(state) }
        var files = ["\(argument).lab", argument, "labs/\(argument)"].flatMap { ["\($0).yaml", "\($0).yml"] }
            .map { directory.appending(path: $0) }
        if let shipped = Self.shippedFolder { files.append(shipped.appending(path: "\(argument).yaml")) }
        if let file = files.first(where: isFile) { return try read(file) }
        if isScenario(path) { return try read(path) }
        let up = store.labs().map(\.name)
        let meant = Spelling.closest(to: argument, among: up).map { "; did you mean \"\($0)\"?" } ?? ""
        throw LabError(
            "no lab \"\(argument)\": it is not up and there is no file \(argument).yaml here\(meant)"
                + (up.isEmpty ? "" : "\nLabs that are up: \(up.joined(separator: ", "))"))
    }

    private func findHere() throws -> Found {
        for name in ["lab.yaml", "lab.yml"] {
            let file = directory.appending(path: name)
            if isFile(file) { return try read(file) }
        }
        let files = ((try? FileManager.default.contentsOfDirectory(atPath: directory.path)) ?? [])
            .filter { $0.hasSuffix(".lab.yaml") || $0.hasSuffix(".lab.yml") }.sorted()
        if files.count == 1 { return try read(directory.appending(path: files[0])) }
        if files.count > 1 { throw LabError("several lab files in this folder (\(files.joined(separator: ", "))); name one") }
        let up = store.labs()
        if up.count == 1, let only = up.first { return try read(only) }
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

    private func read(_ state: LabState) throws -> Found {
        Found(topology: try state.topology(), file: URL(filePath: state.file), source: state.source, warnings: [])
    }

    /// True for the folder of a Katacoda or Killercoda scenario.
    private func isScenario(_ url: URL) -> Bool { isFile(url.appending(path: "index.json")) }

    private func isFile(_ url: URL) -> Bool {
        var isDirectory: ObjCBool = false
        return FileManager.default.fileExists(atPath: url.path, isDirectory: &isDirectory) && !isDirectory.boolValue
    }
}
