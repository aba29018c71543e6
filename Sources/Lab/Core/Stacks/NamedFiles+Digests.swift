import Crypto
import DockerAPI
import Foundation
import LabFile
import MachineHost

extension NamedFiles {
    /// Returns the digests of the files that the set-up and the first steps read, by path.
    static func digests(of topology: Topology, file: URL, until count: Int) -> [String: String] {
        let named = NamedFiles(of: topology, file: file)
        let steps = topology.setup.map(\.step) + topology.steps.prefix(count)
        // A command may also name the files that it writes.
        let programs = steps.flatMap(named.ofCommands).filter { file in
            file.isFile
                && (["sh", "py", "yaml", "yml"].contains(file.pathExtension)
                    || FileManager.default.isExecutableFile(atPath: file.path))
        }
        return (programs + steps.flatMap(named.ofStack)).reduce(into: [:]) { $0[$1.path] = digest(of: $1) }
    }

    static func digest(of file: URL) -> String {
        guard file.isFile else {
            let inside = (try? FileManager.default.subpathsOfDirectory(atPath: file.path)) ?? []
            let parts = inside.sorted().map { FileDigests.fingerprint(of: file.appending(path: $0).path) }
            return SHA256.hash(data: Data(parts.joined().utf8)).hexadecimal
        }
        return (try? Data(contentsOf: file, options: .mappedIfSafe)).map { SHA256.hash(data: $0).hexadecimal } ?? ""
    }
}
