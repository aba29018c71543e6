import Foundation
import LabFile

/// The variables of a shell that decide what Compose files mean, for another computer that reads the same files.
public struct StackVariables: Sendable {
    /// Nil for a variable that has to be unset.
    public private(set) var values: [String: String?] = [:]

    /// - Parameter stacks: the files of each stack.
    public init(of stacks: [[URL]], environment: [String: String]) {
        for files in stacks where !files.isEmpty { add(files, environment) }
    }

    private mutating func add(_ files: [URL], _ environment: [String: String]) {
        let stack = try? Stack(files, environment: environment)
        let sources = files + (stack?.sources.filter { stack?.mounts.contains($0) == false && $0.isFile } ?? [])
        let texts = sources.compactMap { try? ComposeFile.text(of: $0) }
        let words = Set(texts.flatMap { $0.split { !($0.isLetter || $0.isNumber || $0 == "_") } }.map(String.init))
        let referenced = Stack.variables(in: texts)
        let meaning = stack.map(Self.meaning)
        for name in words.union(Self.ofCompose) where !Self.describesComputer(name) {
            guard let value = environment[name] else {
                if referenced.contains(name) || Self.ofCompose.contains(name) { values[name] = .some(nil) }
                continue
            }
            // Any word may be the name of a variable, as in `environment: [TOKEN]`. Only those that matter leave this computer.
            var without: Stack? { try? Stack(files, environment: environment.filter { $0.key != name }) }
            if referenced.contains(name) || without.map(Self.meaning) != meaning { values[name] = value }
        }
    }

    private static let ofCompose = ["COMPOSE_PROFILES", "COMPOSE_PROJECT_NAME"]

    private static func meaning(of stack: Stack) -> [String] {
        let builds = stack.builds.sorted { $0.key < $1.key }.flatMap { $0.value.arguments + $0.value.environment.values.sorted() }
        return [stack.name, (try? stack.text()) ?? ""] + stack.attachments.values.map { $0.base64EncodedString() }.sorted()
            + builds
    }

    /// Returns true for variables that the other computer needs its own values of.
    private static func describesComputer(_ name: String) -> Bool {
        name.wholeMatch(of: #/PATH|HOME|PWD|TMPDIR|SHELL|IFS|(LAB|MACHINE|LIBVIRT|XDG|LD|SSH)_.*|DOCKER_(HOST|CONTEXT|CONFIG)/#)
            != nil
    }
}
