import Testing

@testable import Libvirt

@Suite
struct XMLTextTests {
    @Test(arguments: [
        ("plain-name_1.2", "plain-name_1.2"),
        ("a<b>&\"'", "a&lt;b&gt;&amp;&quot;&apos;"),
        ("&amp;", "&amp;amp;"),
        ("one\ttwo\nthree\r", "one&#9;two&#10;three&#13;"),
        ("nœud-é-漢字-🐳", "nœud-é-漢字-🐳"),
        ("nul\0bell\u{7}", "nul\u{FFFD}bell\u{FFFD}"),
    ])
    func `markup, quotes and line ends are escaped`(text: String, escaped: String) {
        #expect(XMLText.escape(text) == escaped)
    }

    @Test(arguments: ["&", "&amp;&lt;", "a<b>&\"'\t\n\r", "; & ;", " 🐳 "])
    func `a parser reads escaped text unchanged`(text: String) throws {
        let escaped = XMLText.escape(text)
        let reader = try #require(XMLReader("<a b='\(escaped)'>\(escaped)</a>"))
        #expect(reader.text(at: "/a") == text)
        #expect(reader.text(at: "/a/@b") == text)
    }
}

@Suite struct XMLReaderTests {
    @Test func `values are found by their path`() throws {
        let reader = try #require(
            XMLReader(
                """
                <pool><name>p</name><source><path>/s</path></source>\
                <target x='1'><path>/t &amp; u</path></target></pool>
                """))
        #expect(reader.text(at: "/pool/target/path") == "/t & u")
        #expect(reader.text(at: "/pool/target/name") == nil)
        #expect(reader.texts(at: "//path") == ["/s", "/t & u"])
        #expect(reader.elements(at: "/pool/*").count == 3)
    }

    @Test(arguments: ["", " ", "not XML"])
    func `text without an element is not XML`(text: String) { #expect(XMLReader(text) == nil) }

    @Test func `the account that runs QEMU is found in the capabilities`() {
        let capabilities = """
            <capabilities><host><secmodel><model>apparmor</model><baselabel type='kvm'>libvirt</baselabel></secmodel>
            <secmodel><model>dac</model><baselabel type='kvm'>+64055:+994</baselabel><baselabel type='qemu'>+1:+2</baselabel></secmodel>
            </host></capabilities>
            """
        let owner = Connection.owner(virtualizationType: "kvm", inCapabilities: capabilities)
        #expect(owner?.user == 64055 && owner?.group == 994)
        #expect(Connection.owner(virtualizationType: "xen", inCapabilities: capabilities) == nil)
    }
}
