import DockerAPI
import Testing

@Suite("Names of images")
struct ImageReferenceTests {
    @Test(arguments: [
        ("nginx", "nginx", nil, false), ("nginx:1.26", "nginx", "1.26", false),
        ("host:5000/a/b", "host:5000/a/b", nil, false), ("host:5000/a/b:2", "host:5000/a/b", "2", false),
        ("a/b@sha256:12", "a/b", "sha256:12", true), ("a/b:1@sha256:12", "a/b", "sha256:12", true),
    ])
    func `names are split into repository and tag or digest`(text: String, repository: String, version: String?, isExact: Bool) {
        let reference = ImageReference(text)
        #expect(reference.repository == repository)
        #expect(reference.version == version)
        #expect(reference.isExact == isExact)
        #expect(!reference.isID)
    }

    @Test
    func `image IDs are recognised`() {
        #expect(ImageReference("sha256:" + String(repeating: "a1", count: 32)).isID)
        #expect(!ImageReference("deadbeef").isID)
    }
}
