import Foundation
import Testing

@testable import LabClasses

struct ClassKeyTests {
    @Test(arguments: [
        ("k7m2-9fqx", true), ("K7M2 9FQX ", true), ("k7m29fqx", true), ("k7m2-9fqz", false), ("k7m2", false), ("", false),
    ])
    func `keys can be typed as they are printed`(typed: String, isRight: Bool) {
        #expect(ClassKey.areEqual(typed, "k7m29fqx") == isRight)
        #expect((ClassKey.digest(typed) == ClassKey.digest("k7m29fqx")) == isRight)
    }

    @Test func `an empty key opens nothing`() {
        #expect(!ClassKey.areEqual("", ""))
        #expect(!ClassKey.areEqual("-", " "))
    }

    @Test func `the digest is SHA-256`() {
        #expect(ClassKey.digest("abc") == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")
    }
}
