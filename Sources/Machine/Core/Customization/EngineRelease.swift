import Foundation
import MachineModel

/// One of Docker's static archives, from the table `engines.txt`.
struct EngineRelease: Equatable {
    var url: String
    /// Nil if the table has none yet.
    var sha256: String?

    private static let site = "https://download.docker.com"

    /// Finds the archive of a version for this computer's processor. `SWARMLAB_ENGINE_MIRROR` replaces Docker's site.
    init?(
        _ version: String, table: String = String(decoding: PackageResources.engines_txt, as: UTF8.self),
        environment: [String: String] = ProcessInfo.processInfo.environment
    ) {
        let rows = table.split(separator: "\n").map { $0.split(separator: " ").map(String.init) }
        guard let row = rows.first(where: { $0.count == 4 && $0[0] == version && $0[1] == Architecture.host.rawValue }) else {
            return nil
        }
        let mirror = environment["SWARMLAB_ENGINE_MIRROR"]?.replacing(#/\/+$/#, with: "") ?? ""
        url = mirror.isEmpty ? row[3] : row[3].replacing(Self.site, with: mirror)
        sha256 = row[2] == "-" ? nil : row[2]
    }
}
