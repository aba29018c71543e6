import IPAddresses
import SwarmModel
import Testing

@Suite struct MACAddressTests {
    @Test func `addresses are parsed and formatted`() {
        #expect(MACAddress("02:42:0a:00:01:05")?.description == "02:42:0a:00:01:05")
        for text in ["", "02:42:0a:00:01", "02:42:0a:00:01:05:06", "02:42:0a:00:01:0g", "2:42:0a:00:01:05", "02:42::0a:00:01:05"]
        {
            #expect(MACAddress(text) == nil)
        }
    }

    @Test func `an overlay MAC address follows from its IP address`() {
        #expect("\(MACAddress(overlay: IPv4Address(0x0A00_0105)))" == "02:42:0a:00:01:05")
    }
}
