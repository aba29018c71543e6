import Foundation
import LabCompose

/// A risk to data that the Compose file shows without a trial.
struct Danger: Sendable, Equatable {
    let service: String
    /// The key whose line the report names.
    let key: String
    let cause: CauseKind
    /// The volume or directory; nil if the data have none.
    let volume: String?
    /// The rest of a sentence that begins with the service's name.
    let flaw: String
    let change: String
    /// True if two database servers get the same files.
    var isFatal = false

    var text: String { "\(flaw): \(change)" }

    /// Returns the dangers of a stack, by service.
    ///
    /// - Parameter servers: the programs that a survey has seen, by the names of services.
    static func all(in stack: Stack, servers: [String: ObservedServer] = [:]) -> [Danger] {
        var services = ServiceOutline.all(in: stack).filter { $0.isGlobal || $0.replicas > 0 }
        for index in services.indices { services[index].server = servers[services[index].name] }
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
        let hasReplicas = !service.isGlobal && service.replicas > 1 && !stack.name(ofVolume: source).contains(".Task.Slot")
        // Any other program with several replicas is meant to share its volume.
        let isMeantToShare = hasReplicas && Database(service) == nil
        var dangers = (isMeantToShare ? [] : service.configsThatStartFirst).map {
            Danger(
                service: service.name, key: "deploy.\($0).order", cause: .sharedVolume, volume: source,
                flaw: "starts its successor first, so two tasks write to \(source) at once",
                change: "use \($0).order: stop-first",
                isFatal: files != nil)
        }
        if isMeantToShare, service.pins.isEmpty || service.minimalNodes > 1 {
            dangers.append(
                Danger(
                    service: service.name, key: "deploy.replicas", cause: .lostVolume, volume: source,
                    flaw: "has \(service.replicas) replicas that write to \(source), which has other data on each node",
                    change: "bind them to one node, or use shared storage"))
        } else if hasReplicas, !isMeantToShare {
            dangers.append(
                Danger(
                    service: service.name, key: "deploy.replicas", cause: .sharedVolume, volume: source,
                    flaw:
                        "has \(service.replicas) replicas that write to \(source). Where they share it they overwrite each other, "
                        + "and elsewhere each has other data", change: "use one replica", isFatal: files != nil))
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
        return [
            Danger(
                service: service.name, key: "volumes", cause: .sharedVolume, volume: files.source,
                flaw: "keeps its data in \(files.source), as \(rival.name) does, so both may get the same files",
                change: "give each its own volume", isFatal: isCertain)
        ]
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
                Danger(
                    service: service.name, key: "volumes", cause: .lostVolume, volume: source,
                    flaw:
                        "uses \(source), which \($0.name) writes, but may run on another node, where that volume has other data",
                    change: "bind both to one node, or use shared storage")
            }
        }
    }

    private static func dataOutside(of service: ServiceOutline) -> [Danger] {
        guard let database = Database(service), let folder = database.folder(of: service),
            !service.commandText.contains(#/--(replicaof|slaveof)\b/#), service.server?.isInNamedMount != true,
            DatabaseFiles(service) == nil
        else { return [] }
        let others = service.mounts.filter { $0.source != nil && ($0.isVolume || $0.target.hasPrefix(folder)) }.map(\.target)
            .joined(separator: " and ")
        let place = others.isEmpty ? "without a named volume" : "but has its volume at \(others)"
        let former = folder == Database.postgresHome ? ", or name a version before 18, which uses \(database.volume)" : ""
        return [
            Danger(
                service: service.name, key: "volumes", cause: .lostVolume, volume: nil,
                flaw: "keeps its data in \(folder), \(place), so each new task starts empty",
                change: "mount a named volume at \(folder)\(former)")
        ]
    }

    /// Returns the danger with its line, such as `compose.yaml:9  db starts …`.
    func line(in stack: Stack) -> String {
        (stack.place(of: key, in: service).map { "\($0.text)  " } ?? "")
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
        guard let kind = Database(service) else { return nil }
        let folder = kind.folder(of: service) ?? kind.volume
        let mounts = service.mounts.filter { mount in
            let isVisible =
                service.server?.isInNamedMount ?? (mount.target.isWithin(kind.volume) || !folder.isWithin(kind.volume))
            return folder.isWithin(mount.target) && isVisible
        }
        guard let mount = mounts.max(by: { $0.target.count < $1.target.count }), let source = mount.source else { return nil }
        (self.kind, self.source) = (kind, source)
        path = (mount.subpath + folder.dropFirst(mount.target.count)).split(separator: "/")
    }
}

extension String {
    /// Returns true if this path is that of a folder, or below it.
    func isWithin(_ folder: String) -> Bool { (self + "/").hasPrefix(folder + "/") }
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
