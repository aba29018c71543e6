import Foundation
import LabCompose
import Processes

/// The storage that a stack expects its operators to have set up: directories on the nodes, and file servers.
struct NodeStorage: Sendable {
    /// The absolute paths to which services write. A swarm starts no task whose directory is missing.
    let directories: [String]
    /// The volumes to which services write, and which the nodes mount from another computer.
    let remoteVolumes: [String]

    /// - Parameter releases: the stack, and its former release.
    init(of releases: [Stack]) {
        var (paths, remote) = (Set<String>(), Set<String>())
        for stack in releases {
            for mount in ServiceOutline.all(in: stack).flatMap(\.mounts) where mount.isWritable {
                guard let source = mount.source else { continue }
                let options = stack.volume(source)?["driver_opts"]
                if !mount.isVolume {
                    if !Self.namesFile(source) || !Self.namesFile(mount.target) { paths.insert(source) }
                } else if options?["o"]?.string?.contains(#/\br?bind\b/#) == true, let device = options?["device"]?.string {
                    paths.insert(device)
                } else if stack.isOnFileServer(source) {
                    remote.insert(source)
                }
            }
        }
        directories = paths.filter { $0.hasPrefix("/") && !$0.hasPrefix(Stack.mountFolder + "/") && !$0.contains("{{") }.sorted()
        remoteVolumes = remote.sorted()
    }

    private static func namesFile(_ path: String) -> Bool { path.contains(#/([^\/]\.[a-z]\w+|\/[A-Z]\w+file|\/\.env)$/#) }

    /// The script that gives a node empty directories; nil if it needs none.
    var script: String? {
        directories.isEmpty ? nil : ShellScript(PackageResources.create_directories_sh).text(with: directories)
    }

    var notes: [String] {
        let local =
            "Each machine gets its own empty \(directories.joined(separator: ", ")), where that is missing. "
            + "If your nodes share this storage, data that stay on a node here would move with the task there"
        return (directories.isEmpty ? [] : [local])
            + remoteVolumes.map {
                "The trials write to the file server of the volume \($0), and can damage its data. "
                    + "If you need these data, name another server in a second Compose file"
            }
    }
}

extension Stack {
    /// Returns true if the nodes mount a volume from another computer.
    func isOnFileServer(_ name: String) -> Bool { remoteVolumes.contains { $0.name == name } }
}
