/// A request of the OCI distribution specification that only reads. Its names are safe as parts of paths and URLs.
enum RegistryRequest: Equatable {
    case ping
    case catalog
    case tags(repository: String)
    case taggedManifest(repository: String, tag: String)
    case manifest(repository: String, ContentDigest)
    case blob(repository: String, ContentDigest)
    /// The signatures and other attachments of an image.
    case referrers

    /// - Parameter target: the path and query of the request.
    init?(_ target: String) {
        let parts = target.prefix { $0 != "?" }.split(separator: "/").map(String.init)
        guard target.utf8.count <= 1024, parts.first == "v2" else { return nil }
        if parts.count <= 2 {
            guard parts.count == 1 || parts[1] == "_catalog" else { return nil }
            self = parts.count == 1 ? .ping : .catalog
            return
        }
        let names = parts.dropFirst().dropLast(2)
        guard !names.isEmpty, names.allSatisfy({ $0.wholeMatch(of: #/[a-z0-9][a-z0-9._-]{0,254}/#) != nil }) else { return nil }
        let (repository, last) = (names.joined(separator: "/"), parts[parts.count - 1])
        switch (parts[parts.count - 2], ContentDigest(last)) {
        case ("tags", nil) where last == "list": self = .tags(repository: repository)
        case ("manifests", let digest?): self = .manifest(repository: repository, digest)
        case ("manifests", nil) where last.wholeMatch(of: #/[A-Za-z0-9_][A-Za-z0-9._-]{0,127}/#) != nil:
            self = .taggedManifest(repository: repository, tag: last)
        case ("blobs", let digest?): self = .blob(repository: repository, digest)
        case ("referrers", _?): self = .referrers
        default: return nil
        }
    }
}
