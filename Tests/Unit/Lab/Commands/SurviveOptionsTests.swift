import Testing

@testable import LabCommands

@Suite struct SurviveOptionsTests {
    @Test func `the command line of a report has no passwords`() throws {
        let words = [
            "--survive", "--write", "put -p secret", "--read=get -p secret", "--header", "Cookie: secret", "--only", "kill",
        ]
        #expect(
            try SurviveOptions.parse(words).shown(["try"] + words)
                == "lab try --survive --write ... --read=... --header 'Cookie: ...' --only kill")
    }
}
