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

    @Test func `variables cannot multiply without a limit`() throws {
        var variables = ComposeVariables(["LONG": String(repeating: "x", count: 1_000_000)])
        let error = #expect(throws: LabError.self) { for _ in 1...100 { _ = try variables.replaced(in: "$LONG") } }
        #expect(error?.description.contains("more than 16 MiB") == true)
    }
}
