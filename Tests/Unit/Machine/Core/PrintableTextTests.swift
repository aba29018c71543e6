import Testing

@testable import MachineCore
@testable import MachineModel

@Suite struct PrintableTextTests {
    @Test(arguments: [
        ("plain é 💥\n\tx", "plain é 💥\n\tx"), ("a\r\nb", "a\nb"), ("a\rb", "a␍b"), ("\u{1B}[2K\u{7}", "␛[2K␇"),
        ("\0\u{7F}", "␀␡"),
        ("\u{9B}2J", "\u{FFFD}2J"), ("\u{202E}txt", "\u{FFFD}txt"),
    ])
    func `control characters become visible`(text: String, printed: String) { #expect(text.printable == printed) }

    @Test func `a line has no breaks`() { #expect("a\nb\tc\r\nd\u{2028}e".printableLine == "a b c d\u{FFFD}e") }
}
