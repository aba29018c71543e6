import Foundation
import LabFile

/// The key `build` of a service, as the arguments that `docker build` and `podman build` share.
package struct ServiceBuild: Sendable {
    /// The options, and the context as the last argument.
    package private(set) var arguments: [String] = []
    /// The values of secrets and of `args`. The command line only names them, because other users can read it.
    package private(set) var environment: [String: String] = [:]
    /// The text of a Dockerfile for standard input.
    package let dockerfile: String?
    /// The folders of this computer that the build reads.
    package private(set) var contexts: [BuildContext] = []
    /// The files of its secrets.
    package private(set) var secretFiles: [URL] = []

    /// The keys whose values follow an option as they are. The others that are missing here do not change the image.
    private static let options = [
        "additional_contexts": "--build-context", "cache_from": "--cache-from", "extra_hosts": "--add-host", "labels": "--label",
        "network": "--network", "no_cache_filter": "--no-cache-filter", "shm_size": "--shm-size", "ssh": "--ssh",
        "target": "--target",
    ]

    /// - Parameters:
    ///   - build: in ``ComposeLongSyntax``.
    ///   - secrets: those of the project.
    /// - Throws: ``LabError`` if only Compose can do the build.
    init(_ build: ComposeValue, of service: String, variables: [String: String], secrets: ComposeValue?) throws {
        let further = Self.words(build["additional_contexts"])
        let needsService = further.contains { $0.contains("=service:") }
        let special = ["entitlements", "isolation", "privileged", "ulimits"].first { build[$0]?.isFalse == false }
        if let key = special ?? (needsService ? "additional_contexts" : nil) {
            throw LabError(
                "cannot build service \"\(service)\" with its \"\(key)\": build it yourself, and add a file with \"build: !reset null\""
            )
        }
        dockerfile = build["dockerfile_inline"]?.string
        for (key, option) in Self.options.sorted(by: { $0.key < $1.key }) {
            arguments += Self.words(build[key]).map { "\(option)=\($0)" }
        }
        for (key, option) in [("no_cache", "--no-cache"), ("pull", "--pull")] where build[key]?.isFalse == false {
            arguments.append(option)
        }
        for (name, value) in build["args"]?.entries ?? [] {
            guard let text = value.string ?? variables[name] else { continue }
            if Self.changesClient(name) {
                arguments.append("--build-arg=\(name)=\(text)")
            } else {
                arguments.append("--build-arg=\(name)")
                environment[name] = text
            }
        }
        for reference in build["secrets"]?.items ?? [] { try add(secret: reference, from: secrets, of: service) }
        let context = build["context"]?.string ?? "."
        let folder = context.hasPrefix("/") ? URL(filePath: context) : nil
        let file = build["dockerfile"]?.string
        if dockerfile != nil {
            arguments.append("--file=-")
        } else if let file {
            arguments.append("--file=\(folder?.resolving(file).path ?? file)")
        }
        arguments += ["--", context]
        if let folder { contexts.append(BuildContext(folder, dockerfile: folder.resolving(file ?? "Dockerfile"))) }
        contexts += further.compactMap { $0.firstMatch(of: #/=(/.*)/#).map { BuildContext(URL(filePath: String($0.1))) } }
    }

    /// Returns true for a name that may not become a variable of `docker` or `podman`, because it would tell them what to do.
    private static func changesClient(_ name: String) -> Bool {
        let families = #/(?i)(DOCKER|BUILDX|BUILDKIT|BUILDAH|CONTAINERS?|PODMAN|REGISTRY|STORAGE|LD|XDG|SSH|SSL|GIT|OTEL|LAB)_.*/#
        let singles = #/(?i)PATH|HOME|TMPDIR|GODEBUG|GCONV_PATH|BASH_ENV|ENV|(HTTPS?|ALL|NO)_PROXY/#
        return [name.wholeMatch(of: families)?.0, name.wholeMatch(of: singles)?.0].contains { $0 != nil } || name.contains("=")
    }

    private mutating func add(secret reference: ComposeValue, from secrets: ComposeValue?, of service: String) throws {
        let name = (reference["source"] ?? reference).string ?? ""
        let id = reference["target"]?.string ?? name
        if let file = secrets?[name, "file"]?.string {
            arguments.append("--secret=id=\(id),src=\(file)")
            secretFiles.append(URL(filePath: file))
        } else if let content = secrets?[name, "content"]?.string {
            let variable = "LAB_BUILD_SECRET_\(arguments.count { $0.hasPrefix("--secret=") })"
            environment[variable] = content
            arguments.append("--secret=id=\(id),env=\(variable)")
        } else {
            throw LabError(
                "the build of service \"\(service)\" needs the secret \"\(name)\": give it a file, or set its variable")
        }
    }

    /// Returns a text, the items of a list, or `KEY=VALUE` for each entry of a mapping.
    private static func words(_ value: ComposeValue?) -> [String] {
        guard let value else { return [] }
        guard case .mapping = value else { return value.items.compactMap(\.string) }
        return value.entries.map { key, entry in entry.string.map { "\(key)=\($0)" } ?? key }
    }
}
