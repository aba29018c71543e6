import DockerAPI
import Foundation

/// An image from this computer in the registry of the machines.
public struct LoadedImage: Sendable, Equatable {
    /// The name under which it was built, such as `shop:dev` or `ghcr.io/acme/shop:1.2`.
    public var name: String
    /// True if machines pull it by this name. Engines ask the registry only for names without a registry of their own.
    public var isOnMirror: Bool { Self.registry(of: name) == nil }
    /// A name under which machines can pull it in any case.
    public var mirrorName: String { "\(Self.repository(of: name)):\(Self.tag(of: name))" }

    /// The digest of its manifest, by which machines pull exactly this build.
    public var digest: String
    /// The digest of its configuration, which the engine shows as the image's ID.
    public var id: String
    /// The time at which it was loaded.
    public var date: Date

    public init(name: String, digest: String = "", id: String = "", date: Date = Date()) {
        (self.name, self.digest, self.id, self.date) = (name, digest, id, date)
    }

    /// A reference that leads to this build, whatever other registries have.
    public var exactName: String { "\(isOnMirror ? name : mirrorName)@\(digest)" }

    /// Returns true if an engine's ID of an image stands for this build. Engines with containerd's store use the manifest's digest.
    public func hasID(_ other: String) -> Bool { other == id || other == digest }

    /// Returns a name with the tag `latest` if it has none.
    public static func tagged(_ name: String) -> String { ImageReference(name).version == nil ? "\(name):latest" : name }

    /// The host name that begins an image's name; nil for Docker Hub.
    static func registry(of name: String) -> String? { ImageReference(name).registry }

    /// The path of the image in the registry.
    static func repository(of name: String) -> String {
        // Podman calls an image `localhost/shop` that was built as `shop`.
        let reference = ImageReference(String(name.trimmingPrefix("localhost/")))
        let path = reference.shortRepository
        // Engines would ask the registry that a path begins with, and a path has no colon, as that of a port.
        if reference.registry != nil { return "loaded/" + path.replacing(":", with: "_") }
        return path.contains("/") ? path : "library/\(path)"
    }

    static func tag(of name: String) -> String { ImageReference(name).version ?? "latest" }
}
