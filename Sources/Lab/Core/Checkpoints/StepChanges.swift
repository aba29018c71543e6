import Crypto
import DockerAPI
import Foundation
import LabFile
import MachineHost

/// Finds the edits that make a checkpoint another state than the lab's steps would lead to now.
enum StepChanges {
    /// Returns a phrase for each edit of the steps before a checkpoint, of their constants, and of their files.
    static func since(_ checkpoint: Checkpoint, in lab: Workspace) throws -> [String] {
        let count = checkpoint.progress?.step ?? 0
        let state = try lab.store.loadUp(lab.name)
        let source = checkpoint.source ?? state.source
        var changes = state.setupSteps(in: checkpoint) == lab.topology.setup.count ? [] : ["the set-up"]
        let saved = checkpoint.progress.map { [$0.session ?? ""] + $0.captured.values } ?? []
        changes += Secrets.ofThisProcess.changed(in: saved).map { "the variable \($0)" }
        if source != lab.source, let whole = TopologyReader.read(source).topology {
            let former = lab.topology.seed.map(whole.drawn) ?? whole
            let pairs = Array(zip(former.steps, lab.topology.steps).prefix(count))
            for (index, (old, new)) in pairs.enumerated() where !old.hasSameEffect(as: new) {
                changes.append("step \(index + 1), \"\(new.name)\"")
            }
            let used = Set(pairs.flatMap(\.1.references)).sorted()
            changes += used.filter { former.variables[$0] != lab.topology.variables[$0] }.map { "the constant \($0)" }
        }
        let edited = (checkpoint.files ?? [:]).filter { path, former in digest(of: URL(filePath: path)) != former }
        return changes + edited.keys.sorted()
    }

    /// Returns the digests of the files that the set-up and the first steps read, by their paths.
    static func digests(ofFilesIn topology: Topology, file: URL, until count: Int) -> [String: String] {
        let (named, steps) = (NamedFiles(of: topology, file: file), topology.setup.map(\.step) + topology.steps.prefix(count))
        // A command may also name the files that it writes.
        let programs = steps.flatMap(named.ofCommands).filter { file in
            file.isFile
                && (["sh", "py", "yaml", "yml"].contains(file.pathExtension)
                    || FileManager.default.isExecutableFile(atPath: file.path))
        }
        return (programs + steps.flatMap(named.ofStack)).reduce(into: [:]) { $0[$1.path] = digest(of: $1) }
    }

    private static func digest(of file: URL) -> String {
        guard file.isFile else {
            let inside = (try? FileManager.default.subpathsOfDirectory(atPath: file.path)) ?? []
            let parts = inside.sorted().map { FileDigests.fingerprint(of: file.appending(path: $0).path) }
            return SHA256.hash(data: Data(parts.joined().utf8)).hexadecimal
        }
        return (try? Data(contentsOf: file, options: .mappedIfSafe)).map { SHA256.hash(data: $0).hexadecimal } ?? ""
    }
}

extension Step {
    /// Returns true if both steps do the same to the machines, and capture the same. Their names and expectations may differ.
    fileprivate func hasSameEffect(as other: Step) -> Bool {
        // Checks change nothing, and contain their lines in the file.
        if case (.examine, .examine) = (action, other.action) { return true }
        // With an alias, the author says that the new step stands for the former one.
        if name != other.name, other.names.contains(name) { return true }
        return action == other.action && input == other.input && repetition == other.repetition && captures == other.captures
    }
}
