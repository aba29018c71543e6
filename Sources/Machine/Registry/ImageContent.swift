import Foundation

/// The identity of an image: its layers, and the configuration with which containers start.
///
/// An engine's image ID is no substitute. With containerd's store, it also covers time-stamped attestations, and changes on every build.
public struct ImageContent: Sendable, Equatable {
    /// A SHA-256 that is the same for an engine's image and for its copy in a registry.
    public let digest: String

    /// Keys that describe the container of the classic builder. Some versions of the API omit them.
    private static let builderKeys: Set = ["Hostname", "Domainname", "Image", "ArgsEscaped"]

    /// Reads the output of `docker image inspect` or `podman image inspect` for one image.
    public init?(inspection: Data) {
        guard let image = (try? JSONSerialization.jsonObject(with: inspection) as? [[String: Any]])?.first else { return nil }
        var settings = image["Config"] as? [String: Any] ?? [:]
        // Podman reports the health check beside the configuration.
        settings["Healthcheck"] = settings["Healthcheck"] ?? image["Healthcheck"] ?? image["HealthCheck"]
        // containerd's store lists no layers for an image that lacks the host's platform.
        let layers = (image["RootFS"] as? [String: Any])?["Layers"] as? [String] ?? [image["Id"] as? String ?? ""]
        self.init(layers: layers, settings: settings, architecture: image["Architecture"] as? String)
    }

    /// Reads an image configuration in the format of the OCI.
    init?(configuration: Data) {
        guard let image = try? JSONSerialization.jsonObject(with: configuration) as? [String: Any],
            let layers = (image["rootfs"] as? [String: Any])?["diff_ids"] as? [String]
        else { return nil }
        self.init(
            layers: layers, settings: image["config"] as? [String: Any] ?? [:], architecture: image["architecture"] as? String)
    }

    private init?(layers: [String], settings: [String: Any], architecture: String?) {
        let significant = settings.filter { !Self.builderKeys.contains($0.key) && !Self.isUnset($0.value) }
        guard let data = Self.json([layers, significant, architecture ?? ""]) else { return nil }
        digest = ContentDigest(of: data).description
    }

    /// Engines differ in whether they omit an unset value.
    private static func isUnset(_ value: Any) -> Bool {
        let text = json([value]).map { String(decoding: $0, as: UTF8.self) }
        return ["[null]", "[false]", #"[""]"#, "[[]]", "[{}]"].contains(text)
    }

    private static func json(_ values: [Any]) -> Data? {
        try? JSONSerialization.data(withJSONObject: values, options: .sortedKeys)
    }
}
