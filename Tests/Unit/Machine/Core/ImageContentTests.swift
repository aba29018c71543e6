import Foundation
import Testing

@testable import MachineRegistry

struct ImageContentTests {
    private static let settings = #""Env": ["PATH=/bin"], "Cmd": ["serve"], "ExposedPorts": {"80/tcp": {}}"#

    private func inspect(id: String = "1", layer: String = "a", settings: String = settings, more: String = "") throws
        -> ImageContent
    {
        let text = """
            [{"Id": "sha256:\(id)", "Architecture": "amd64", \(more) "Config": {\(settings)}, "RootFS": {"Layers": ["sha256:\(layer)"]}}]
            """
        return try #require(ImageContent(inspection: Data(text.utf8)))
    }

    @Test func `a new ID does not change an image`() throws { #expect(try inspect(id: "1") == inspect(id: "2")) }

    @Test func `other layers or settings change an image`() throws {
        let images = try [
            inspect(), inspect(layer: "b"), inspect(settings: Self.settings + #", "User": "app""#),
            inspect(settings: Self.settings + #", "Labels": {"a": ""}"#), inspect(more: #""Healthcheck": {"Test": ["NONE"]},"#),
        ]
        #expect(Set(images.map(\.digest)).count == images.count)
    }

    @Test func `an engine's image equals its copy in the registry`() throws {
        let stored = #"{"architecture": "amd64", "config": {\#(Self.settings)}, "rootfs": {"diff_ids": ["sha256:a"]}}"#
        let defaults = #", "Hostname": "", "Tty": false, "Volumes": null, "OnBuild": [], "Image": "sha256:parent""#
        #expect(try inspect(settings: Self.settings + defaults) == ImageContent(configuration: Data(stored.utf8)))
    }
}
