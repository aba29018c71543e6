import LabFile
import Testing

@testable import LabCompose

/// Compose files that were copied from a web page or a chat.
@Suite struct ComposeMistakeTests {
    @Test(arguments: [
        ("services:\n\tweb: {image: nginx}", ":2: there is a tab"),
        ("```yaml\nservices: {web: {image: nginx}}\n```", ":1: this line is a code fence"),
        ("services:\n  web:\n    image:\u{A0}nginx\n    ports: [80]", ":3: there is a no-break space"),
    ])
    func `the cause is named with its line`(text: String, cause: String) throws {
        let error = #expect(throws: LabError.self) { try ComposeFolder(text).stack() }
        #expect("\(try #require(error))".contains(cause))
    }
}
