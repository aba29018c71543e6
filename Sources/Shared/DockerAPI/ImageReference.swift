/// An image name such as `registry:5000/web:1.0` or `web@sha256:…`, or an image ID.
public struct ImageReference: Sendable, Hashable {
    /// The name without tag and digest.
    public let repository: String
    /// The tag or digest; nil if there is none.
    public let version: String?
    /// True for a digest or an ID: if the image is present, it needs no pull.
    public let isExact: Bool
    /// True for an image ID, which registries do not know.
    public let isID: Bool

    public init(_ text: String) {
        let digits = text.hasPrefix("sha256:") ? text.dropFirst(7) : Substring(text)
        isID = digits.utf8.count == 64 && digits.allSatisfy { $0.isHexDigit && !$0.isUppercase }
        if let at = text.firstIndex(of: "@") {
            isExact = true
            version = String(text[text.index(after: at)...])
            repository = Self.split(text[..<at]).repository
        } else {
            isExact = isID
            (repository, version) = Self.split(text[...])
        }
    }

    /// The host, with its port, that begins the repository; nil for Docker Hub.
    public var registry: String? { domain.flatMap { Self.hubDomains.contains($0) ? nil : $0 } }

    /// The repository without the name of Docker Hub, which a reference may begin with.
    public var shortRepository: String {
        guard let domain, Self.hubDomains.contains(domain) else { return repository }
        return String(repository.dropFirst(domain.count + 1))
    }

    private static let hubDomains = ["docker.io", "index.docker.io"]

    private var domain: String? {
        guard let slash = repository.firstIndex(of: "/"), Self.isDomain(repository[..<slash]) else { return nil }
        return String(repository[..<slash])
    }

    static func split(_ text: Substring) -> (repository: String, tag: String?) {
        // A colon before the last slash belongs to the registry's port.
        let last = text.lastIndex(of: "/") ?? text.startIndex
        guard let colon = text[last...].lastIndex(of: ":") else { return (String(text), nil) }
        return (String(text[..<colon]), String(text[text.index(after: colon)...]))
    }

    /// The parameters of `POST /images/create`. Without a tag, the engine would pull all tags.
    public var pullQuery: [(name: String, value: String)] {
        [(name: "fromImage", value: repository), (name: "tag", value: version ?? "latest")]
    }
}
