import DockerAPI
import Foundation
import LabCompose
import LabFile
import Processes

/// The settings of a service that decide on its trials and on the advice for it.
struct ServiceOutline: Sendable {
    /// The procedure of an update or a rollback.
    struct Rollout: Equatable {
        let startsFirst: Bool
        /// The number of tasks that are replaced at once; 0 for all.
        let parallelism: Int
        let delay: Duration
    }

    struct Mount {
        /// The name of a volume or the path of a folder; nil for a volume without a name.
        let source: String?
        /// The part of a volume that is mounted; empty for all of it.
        let subpath: String
        let target: String
        let isVolume: Bool
        /// False also for the folders of the node's system.
        let isWritable: Bool
    }

    /// The name in the Compose file.
    let name: String
    /// The name in the swarm.
    let fullName: String
    private let value: ComposeValue
    /// The program that was seen to listen in a task; nil before a survey. It replaces the guess from the image's name.
    var server: ObservedServer?

    /// Returns a setting such as `deploy.replicas`; nil if the file leaves it out.
    subscript(key: String) -> String? { value[at: key]?.string }

    func number(_ key: String) -> Int? { self[key].flatMap { Int($0) } }
    func time(_ key: String) -> Duration? { self[key].flatMap { Duration(lab: $0) } }
    func has(_ key: String) -> Bool { value[at: key] != nil }

    var isJob: Bool { self["deploy.mode"]?.hasSuffix("-job") ?? false }
    var isGlobal: Bool { self["deploy.mode"]?.hasPrefix("global") ?? false }
    var replicas: Int { max(0, number("deploy.replicas") ?? 1) }
    var gracePeriod: Duration { time("stop_grace_period") ?? .seconds(10) }
    var restartCondition: String { self["deploy.restart_policy.condition"] ?? "any" }
    var restartDelay: Duration { time("deploy.restart_policy.delay") ?? .seconds(5) }

    /// The number of restarts in the whole life of a replica; nil without a limit, or if it only applies within a window.
    var maxRestarts: Int? {
        guard time("deploy.restart_policy.window") ?? .zero == .zero else { return nil }
        return number("deploy.restart_policy.max_attempts").flatMap { $0 > 0 ? $0 : nil }
    }

    var constraints: [Constraint] {
        (value[at: "deploy.placement.constraints"]?.items ?? []).compactMap(\.string).compactMap { try? Constraint($0) }
    }

    /// The labels of the service and of its containers.
    var labels: [String: String] {
        let all = (value["labels"]?.entries ?? []) + (value["deploy", "labels"]?.entries ?? [])
        return Dictionary(all.map { ($0.key, $0.value.string ?? "") }) { $1 }
    }

    var networks: Set<String> { value["networks"].map { Set($0.entries.map(\.key)) } ?? ["default"] }

    /// True if not each node can take a further task.
    var isConfined: Bool { isGlobal || publishesOnHost || has("deploy.placement") || has("deploy.resources.reservations") }

    /// The smallest number of nodes that can run all replicas.
    var minimalNodes: Int {
        let perNode = publishesOnHost ? 1 : number("deploy.placement.max_replicas_per_node") ?? 0
        return perNode > 0 ? max(1, (replicas + perNode - 1) / perNode) : 1
    }

    var publishesOnHost: Bool { (value["ports"]?.items ?? []).contains { $0["mode"]?.string == "host" } }
    var isTraefik: Bool { self["image"]?.contains(#/(^|\/)traefik([:@]|$)/#) ?? false }
    var hasTmpfs: Bool { (value["volumes"]?.items ?? []).contains { $0["type"]?.string == "tmpfs" } }
    var hasMounts: Bool { !(value["volumes"]?.items ?? []).isEmpty }

    /// The last part of the image's name, without the tag.
    var imageName: String { String(self["image"]?.prefix { $0 != "@" }.split(separator: "/").last?.prefix { $0 != ":" } ?? "") }

    /// The part of the image's name before its last one, such as `bitnami`; `library` for an official image.
    var publisher: String {
        let parts = (self["image"] ?? "").prefix { $0 != "@" }.split(separator: "/").dropLast()
        return parts.last.flatMap { $0.contains(#/[.:]/#) ? nil : String($0) } ?? "library"
    }

    /// The words of `entrypoint` and `command`.
    var commandText: String {
        ["entrypoint", "command"].flatMap { value[$0]?.items ?? [] }.compactMap(\.string).joined(separator: " ")
    }

    /// True if the service runs the program of its image, or a database server.
    var runsOwnServer: Bool {
        let words = commandText.split { $0.isWhitespace || "/'\";".contains($0) }.map(String.init)
        // `postgres` is also the name of a user and of a host.
        let isClient = words.contains { ["psql", "pg_dump", "pg_dumpall", "pg_isready", "--sentinel"].contains($0) }
        return words.first?.hasPrefix("-") ?? true || !isClient && words.contains { Database(program: $0) != nil }
    }

    /// The constraints that may bind the service to one node.
    var pins: Set<String> {
        let binding = constraints.filter { $0.isEqual && ($0.subject == .hostname || $0.subject == .id || $0.label != nil) }
        return Set(binding.map { "\($0.subject)==\($0.value)".lowercased() })
    }

    /// Returns false if no node can satisfy the constraints of both services.
    func mayShareNode(with other: ServiceOutline) -> Bool {
        !constraints.contains { own in other.constraints.contains(where: own.contradicts) }
    }

    /// The paths in the container of volumes and folders to which the service may write its data.
    var writablePaths: [String] { mounts.filter(\.isWritable).map(\.target) }
    /// The names of these volumes, and the paths of these folders on the nodes.
    var writableSources: Set<String> { Set(mounts.filter(\.isWritable).compactMap(\.source)) }

    var mounts: [Mount] {
        (value["volumes"]?.items ?? []).compactMap { mount in
            guard let target = mount["target"]?.string else { return nil }
            let (kind, source) = (mount["type"]?.string, mount["source"]?.string ?? "")
            return Mount(
                source: source.isEmpty ? nil : source, subpath: mount["volume", "subpath"]?.string ?? "",
                target: target.replacing(#/(.)\/+$/#) { $0.1 }, isVolume: kind == "volume",
                isWritable: mount["read_only"]?.isFalse ?? true && (kind == "volume" || kind == "bind" && !Self.isSystem(source)))
        }
    }

    /// Returns true if a path belongs to the node's system. Applications also keep data below `/etc` and `/tmp`.
    private static func isSystem(_ path: String) -> Bool {
        path.contains(#/^\/(etc|tmp)?\/?$|^\/tmp\/\.|^\/(dev|proc|run|sys|var\/(run|log|lib\/docker))(\/|$)/#)
            || path.contains(#/^\/etc\/(localtime|timezone|hostname|hosts|passwd|group|resolv\.conf|machine-id|os-release)$/#)
    }

    var configsThatStartFirst: [String] { ["update_config", "rollback_config"].filter { rollout($0).startsFirst } }

    /// - Parameter key: `update_config` or `rollback_config`.
    func rollout(_ key: String) -> Rollout {
        let parallelism = number("deploy.\(key).parallelism") ?? 1
        let isSingle = !isGlobal && replicas == 1
        return Rollout(
            startsFirst: self["deploy.\(key).order"] == "start-first",
            parallelism: isSingle ? 1 : !isGlobal && parallelism >= replicas ? 0 : parallelism,
            delay: isSingle ? .zero : time("deploy.\(key).delay") ?? .zero)
    }

    /// Returns the services of a stack.
    static func all(in stack: Stack) -> [ServiceOutline] {
        stack.services.map { ServiceOutline(name: $0.key, fullName: "\(stack.name)_\($0.key)", value: $0.value) }
    }
}
