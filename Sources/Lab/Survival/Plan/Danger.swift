import Foundation
import LabCompose

/// A risk to data that the Compose file shows without a trial.
struct Danger: Sendable, Equatable {
    let service: String
    /// The key whose line the report names.
    let key: String
    /// The rest of a sentence that begins with the service's name, with the way out.
    let text: String
    /// True if two database servers get the same files.
    var isFatal = false

    /// Returns the dangers of a stack, by service.
    static func all(in stack: Stack) -> [Danger] {
        let services = ServiceOutline.all(in: stack).filter { $0.isGlobal || $0.replicas > 0 }
        return services.flatMap { service in
            twoWriters(of: service, in: stack) + twoServers(of: service, among: services, in: stack)
                + distantWriters(of: service, among: services, in: stack) + dataOutside(of: service)
        }
    }

    private static func twoWriters(of service: ServiceOutline, in stack: Stack) -> [Danger] {
        let files = DatabaseFiles(service)
        // A database whose folder is unknown counts as any other program.
        let knowsFolder = files != nil || Database(service)?.folder(of: service) != nil
        let mounts = service.mounts.filter { mount in
            guard mount.isWritable, !service.isJob, let source = mount.source else { return false }
            guard !stack.name(ofVolume: source).contains(#/\{\{[^}]*\.Task\.(ID|Name)/#) else { return false }
            // Other programs may be made to share a file server.
            return knowsFolder ? source == files?.source : mount.isVolume && !stack.isShared(source)
        }
        guard let source = mounts.first?.source else { return [] }
        var dangers = service.configsThatStartFirst.map {
            Danger(
                service: service.name, key: "deploy.\($0).order",
                text: "starts its successor first, so two tasks write to \(source) at once: use \($0).order: stop-first",
                isFatal: files != nil)
        }
        let isPerReplica = stack.name(ofVolume: source).contains(".Task.Slot")
        if !service.isGlobal, service.replicas > 1, !isPerReplica {
            let text =
                "has \(service.replicas) replicas that write to \(source). Where they share it they can overwrite each other, and "
                + "elsewhere each has other data: use one replica" + (files == nil ? ", shared storage, or :ro" : "")
            dangers.append(Danger(service: service.name, key: "deploy.replicas", text: text, isFatal: files != nil))
        }
        return dangers
    }

    private static func twoServers(of service: ServiceOutline, among services: [ServiceOutline], in stack: Stack) -> [Danger] {
        guard let files = DatabaseFiles(service),
            !stack.name(ofVolume: files.source).contains(#/\{\{[^}]*\.(Task|Service)\.(ID|Name)/#)
        else { return [] }
        let isRemote = stack.isOnFileServer(files.source)
        // The members of a cluster often have the same volume name on different nodes.
        let rival = services.first { other in
            other.name < service.name && (isRemote || service.mayShareNode(with: other))
                && [service, other].allSatisfy { !$0.isJob && $0.writableSources.contains(files.source) }
                && DatabaseFiles(other) == files
        }
        guard let rival else { return [] }
        let (own, others) = (Set(service.constraints), Set(rival.constraints))
        // Other constraints may keep them apart. A configuration file may choose another folder, and Redis other file names.
        let isCertain =
            (isRemote || own.isSubset(of: others) || others.isSubset(of: own))
            && [service, rival].allSatisfy { files.kind.folder(of: $0) != nil && !$0.commandText.contains("filename") }
        let text =
            "keeps its data in \(files.source), as \(rival.name) does, so both may get the same files: give each its own volume"
        return [Danger(service: service.name, key: "volumes", text: text, isFatal: isCertain)]
    }

    private static func distantWriters(of service: ServiceOutline, among services: [ServiceOutline], in stack: Stack) -> [Danger]
    {
        service.mounts.filter(\.isVolume).compactMap { mount in
            guard let source = mount.source, !stack.isShared(source) else { return nil }
            let writer = services.first { other in
                // Of two writers, the later one has the danger.
                guard other.writableSources.contains(source),
                    mount.isWritable ? other.name < service.name : other.name != service.name,
                    !(other.isGlobal && service.isGlobal), service.pins.isDisjoint(with: other.pins)
                else { return false }
                // Two databases that write their own files there must not be told to meet.
                return !mount.isWritable || [service, other].contains { DatabaseFiles($0)?.source != source }
            }
            return writer.map {
                let text =
                    "uses \(source), which \($0.name) writes, but may run on another node, where that volume has other data: "
                    + "bind both to one node, or use shared storage"
                return Danger(service: service.name, key: "volumes", text: text)
            }
        }
    }

    private static func dataOutside(of service: ServiceOutline) -> [Danger] {
        guard let database = Database(service), let folder = database.folder(of: service),
            !service.commandText.contains(#/--(replicaof|slaveof)\b/#),
            DatabaseFiles(service) == nil
        else { return [] }
        let others = service.mounts.filter { $0.source != nil && ($0.isVolume || $0.target.hasPrefix(folder)) }.map(\.target)
            .joined(separator: " and ")
        let text =
            "keeps its data in \(folder), \(others.isEmpty ? "without a named volume" : "but has its volume at \(others)"), "
            + "so each new task starts empty: mount a named volume at \(folder)"
            + (folder == Database.postgresHome ? ", or before version 18 at \(database.volume)" : "")
        return [Danger(service: service.name, key: "volumes", text: text)]
    }

    /// Returns the danger with its line, such as `compose.yaml:9  db starts …`.
    func line(in stack: Stack) -> String {
        (stack.place(of: key, in: service).map { "\($0.file.path(from: .currentDirectory())):\($0.line)  " } ?? "")
            + "\(service) \(text)"
    }
}

/// The place outside of its container in which a database server keeps its data.
private struct DatabaseFiles: Equatable {
    let kind: Database
    /// The name of a volume, or the path of a folder.
    let source: String
    /// The folder within the source.
    let path: [Substring]

    /// Returns nil for other services, and if no named mount is known to have the data.
    init?(_ service: ServiceOutline) {
        func contains(_ outer: String, _ inner: String) -> Bool { (inner + "/").hasPrefix(outer + "/") }
        guard let kind = Database(service) else { return nil }
        let folder = kind.folder(of: service) ?? kind.volume
        let mounts = service.mounts.filter {
            contains($0.target, folder) && (contains(kind.volume, $0.target) || !contains(kind.volume, folder))
        }
        guard let mount = mounts.max(by: { $0.target.count < $1.target.count }), let source = mount.source else { return nil }
        (self.kind, self.source) = (kind, source)
        path = (mount.subpath + folder.dropFirst(mount.target.count)).split(separator: "/")
    }
}

extension Stack {
    /// Returns the name that a volume has on the nodes, which may be a template.
    fileprivate func name(ofVolume key: String) -> String { volume(key)?["name"]?.string ?? key }

    /// Returns true if all nodes may see the same files in a volume.
    fileprivate func isShared(_ name: String) -> Bool {
        guard let volume = volume(name) else { return false }
        return volume["driver"]?.string ?? "local" != "local" || volume["driver_opts"] != nil
            || volume["external"]?.isFalse == false
    }
}
