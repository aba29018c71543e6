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
            twoWriters(of: service, in: stack) + distantWriters(of: service, among: services, in: stack)
                + dataOutside(of: service)
        }
    }

    private static func twoWriters(of service: ServiceOutline, in stack: Stack) -> [Danger] {
        let database = Database(service)
        let mounts = service.mounts.filter { mount in
            guard mount.isWritable, !service.isJob, let source = mount.source else { return false }
            guard !(stack.volume(source)?["name"]?.string ?? source).contains(#/\{\{[^}]*\.Task\.(ID|Name)/#) else {
                return false
            }
            // Other programs may be made to share a file server.
            guard let database else { return mount.isVolume && !stack.isShared(source) }
            return mount.holds(database.folder(of: service) ?? database.volume, of: database)
        }
        guard let source = mounts.first?.source else { return [] }
        var dangers = service.configsThatStartFirst.map {
            Danger(
                service: service.name, key: "deploy.\($0).order",
                text: "starts its successor first, so two tasks write to \(source) at once: use \($0).order: stop-first",
                isFatal: database != nil)
        }
        let isPerReplica = (stack.volume(source)?["name"]?.string ?? source).contains(".Task.Slot")
        if !service.isGlobal, service.replicas > 1, !isPerReplica {
            let text =
                "has \(service.replicas) replicas that write to \(source). Where they share it they can overwrite each other, and "
                + "elsewhere each has other data: use one replica" + (database == nil ? ", shared storage, or :ro" : "")
            dangers.append(Danger(service: service.name, key: "deploy.replicas", text: text, isFatal: database != nil))
        }
        return dangers
    }

    private static func distantWriters(of service: ServiceOutline, among services: [ServiceOutline], in stack: Stack) -> [Danger]
    {
        service.mounts.filter(\.isVolume).compactMap { mount in
            guard let source = mount.source, !stack.isShared(source) else { return nil }
            let writer = services.first { other in
                // Of two writers, the later one has the danger.
                other.writableSources.contains(source)
                    && (mount.isWritable ? other.name < service.name : other.name != service.name)
                    && !(other.isGlobal && service.isGlobal) && service.pins.isDisjoint(with: other.pins)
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
            !service.mounts.contains(where: { $0.source != nil && $0.holds(folder, of: database) })
        else { return [] }
        let others = service.mounts.filter { $0.isVolume && $0.source != nil }.map(\.target).joined(separator: " and ")
        let text =
            "keeps its data in \(folder), \(others.isEmpty ? "without a named volume" : "but has its volume at \(others)"), "
            + "so each new task starts empty: mount a named volume at \(folder)"
        return [Danger(service: service.name, key: "volumes", text: text)]
    }

    /// Returns the danger with its line, such as `compose.yaml:9  db starts …`.
    func line(in stack: Stack) -> String {
        (stack.place(of: key, in: service).map { "\($0.file.path(from: .currentDirectory())):\($0.line)  " } ?? "")
            + "\(service) \(text)"
    }
}

extension ServiceOutline.Mount {
    /// Returns true if the files of a folder end up in this mount.
    fileprivate func holds(_ folder: String, of database: Database) -> Bool {
        func contains(_ outer: String, _ inner: String) -> Bool { (inner + "/").hasPrefix(outer + "/") }
        return contains(target, folder) && (contains(database.volume, target) || !contains(database.volume, folder))
    }
}

extension Stack {
    /// Returns true if all nodes may see the same files in a volume.
    fileprivate func isShared(_ name: String) -> Bool {
        guard let volume = volume(name) else { return false }
        return volume["driver"]?.string ?? "local" != "local" || volume["driver_opts"] != nil
            || volume["external"]?.isFalse == false
    }
}
