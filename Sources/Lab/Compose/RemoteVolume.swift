/// A volume that the nodes mount from a file server.
package struct RemoteVolume: Sendable, Equatable {
    package let name: String
    /// The name or address of the server, in lower case.
    package let server: String
    /// The port of the file system's protocol.
    package let port: Int

    private static let ports = ["nfs": 2049, "cifs": 445, "smb": 445, "ceph": 6789, "glusterfs": 24007]

    /// Returns nil for a volume on the node itself.
    init?(_ name: String, options: ComposeValue) {
        guard let type = options["type"]?.string?.lowercased(),
            let usual = Self.ports.first(where: { type.hasPrefix($0.key) })?.value
        else {
            return nil
        }
        let settings = options["o"]?.string ?? ""
        let inDevice = options["device"]?.string?.prefixMatch(of: #/(?:\/\/)?([^:\/,]+)/#)?.1
        self.name = name
        server = (settings.firstMatch(of: #/(?:^|,)\s*(?:addr|ip)=([^,\s]+)/#)?.1 ?? inDevice ?? "").lowercased()
        port = settings.firstMatch(of: #/(?:^|,)\s*port=([1-9][0-9]{0,4})/#).flatMap { Int($0.1) } ?? usual
    }
}

extension Stack {
    /// The volumes that services mount from a file server.
    package var remoteVolumes: [RemoteVolume] {
        let used = Set(services.flatMap { $0.value["volumes"]?.items ?? [] }.compactMap { $0["source"]?.string })
        return used.sorted().compactMap { name in volume(name)?["driver_opts"].flatMap { RemoteVolume(name, options: $0) } }
    }
}
