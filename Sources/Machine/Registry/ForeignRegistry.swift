import Foundation
import MachineHost

/// A registry that the host asks as the user's own Docker would: another one than Docker Hub, or Docker Hub with the user's login.
public struct ForeignRegistry: Sendable {
    /// `HOST[:PORT]`, as in the names of its images.
    let name: String
    var login: RegistrySettings.Login?

    static let dockerHub = "docker.io"

    /// Public registries, whose images all closed networks get.
    public static let wellKnown = [
        "ghcr.io", "quay.io", "gcr.io", "mirror.gcr.io", "registry.k8s.io", "public.ecr.aws", "mcr.microsoft.com",
        "registry.gitlab.com",
        "docker.elastic.co", "lscr.io", "cgr.dev", "nvcr.io", "codeberg.org", "registry.access.redhat.com",
        "registry.fedoraproject.org",
        "registry.opensuse.org", "container-registry.oracle.com",
    ]

    /// Returns nil for a name that is not safe in paths and URLs.
    init?(_ name: String) {
        guard name.wholeMatch(of: #/[a-z0-9][a-z0-9.-]{0,200}(:[0-9]{1,5})?/#) != nil else { return nil }
        self.name = name
    }

    /// Finds the registry that a machine on a closed network means.
    ///
    /// - Parameters:
    ///   - name: the header `Host` of its request.
    ///   - address: that of the machine.
    init?(named name: String, byClient address: String, in store: MachineStore) async {
        let name = name.lowercased()
        guard name.contains(where: \.isLetter), let policy = store.policy(ofMachineAt: address), policy.registries.contains(name)
        else { return nil }
        self.init(name)
        login = await DockerLogins(files: policy.loginFiles).login(at: name)
    }

    /// Returns the registry in an image's name; nil for Docker Hub.
    public static func name(in image: String) -> String? { LoadedImage.registry(of: image)?.lowercased() }

    var settings: RegistrySettings { RegistrySettings(foreign: address, login: login, authority: authority) }

    /// The beginning of its repositories' paths in the cache. No request can name it, and each login has its own.
    var prefix: String {
        let user = login?.user.addingPercentEncoding(withAllowedCharacters: .alphanumerics).map { "\($0.prefix(40))@" }
        return "\(Self.mark)\(user ?? "")\(name)/"
    }

    /// The first character of ``prefix``.
    static let mark = "_"

    private var address: String {
        guard name != Self.dockerHub else { return RegistrySettings.dockerHub }
        struct Daemon: Decodable {
            enum CodingKeys: String, CodingKey { case insecure = "insecure-registries" }
            var insecure: [String]?
        }
        let daemon = try? JSONDecoder().decode(Daemon.self, from: Data(contentsOf: URL(filePath: "/etc/docker/daemon.json")))
        let isPlain = daemon?.insecure?.contains { $0.trimmingPrefix("http://") == name } == true
        return "\(isPlain ? "http" : "https")://\(name)"
    }

    /// The certificate that the user's Docker trusts for it.
    private var authority: String? {
        let folder = "/etc/docker/certs.d/\(name)"
        return (try? FileManager.default.contentsOfDirectory(atPath: folder))?.sorted().first { $0.hasSuffix(".crt") }.map {
            "\(folder)/\($0)"
        }
    }
}
