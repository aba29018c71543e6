import IPAddresses
import Testing

@Suite struct IPAddressTests {
    @Test func `addresses are parsed and formatted`() {
        for text in ["10.0.1.5", "0.0.0.0", "255.255.255.255", "fd00::5", "::1"] { #expect(IPAddress(text)?.description == text) }
        for text in ["", "10.0.1", "10.0.1.5.6", "10.0.1.256", "10.0.01.5", "10.0.1.5/24", "fd00:::5", "x"] {
            #expect(IPAddress(text) == nil)
        }
        #expect(IPAddress(IPv4Address(0x0A00_0105)) == IPAddress("10.0.1.5"))
        #expect(IPPrefix("10.0.1.5/24")?.description == "10.0.1.5/24")
        for text in ["10.0.1.5", "10.0.1.5/33", "10.0.1.5/-1", "10.0.1.5/", "/24", "10.0.1.5/24/1"] {
            #expect(IPPrefix(text) == nil)
        }
    }

    @Test func `a prefix contains the addresses with the same first bits`() throws {
        for (prefix, address, isInside) in [
            ("10.0.0.0/24", "10.0.0.255", true), ("10.0.0.0/24", "10.0.1.0", false), ("10.0.0.0/23", "10.0.1.0", true),
            ("0.0.0.0/0", "10.0.0.1", true), ("10.0.0.1/32", "10.0.0.1", true), ("0.0.0.0/0", "::1", false),
            ("fd00::/15", "fd01::1", true), ("fd00::/16", "fd01::1", false),
        ] {
            let (block, host) = (try #require(IPPrefix(prefix)), try #require(IPAddress(address)))
            #expect(block.contains(host) == isInside, "\(prefix) \(address)")
        }
    }
}
