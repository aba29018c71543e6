import IPAddresses
import Testing

@testable import MachineCore
@testable import MachineHost
@testable import MachineModel

@Suite struct LabNetworkTests {
    @Test func `reservations are read from a network XML`() {
        let xml = """
            <network><name>swarmlab</name>
              <ip address='192.168.99.1' netmask='255.255.255.0'>
                <dhcp>
                  <range start='192.168.99.100' end='192.168.99.254'/>
                  <host mac='52:54:00:a8:63:64' name='n1' ip='192.168.99.100'/>
                  <host mac='52:54:00:a8:63:65' name='n2' ip='192.168.99.101'/>
                </dhcp>
              </ip>
            </network>
            """
        #expect(LabNetwork.subnet(inXML: xml)?.description == "192.168.99.1/24")
        let reservations = LabNetwork.reservations(of: LabNetwork.addresses(inXML: xml))
        #expect(reservations.map(\.name) == ["n1", "n2"])
        #expect(reservations.last?.address == "192.168.99.101")
    }

    @Test func `prepared addresses are free until they have a name`() throws {
        let new = LabNetwork.xml(name: "swarmlab", subnet: MachineSubnet.standard)
        #expect(LabNetwork.addresses(inXML: new).count == 253)
        #expect(LabNetwork.reservations(of: LabNetwork.addresses(inXML: new)) == [])
        let mine = LabNetwork.Reservation(name: "n1", mac: "52:54:00:a8:63:64", address: "192.168.99.100")
        let used = new.replacing("</network>", with: "<dns>\(LabNetwork.dnsXML(mine))</dns></network>")
        #expect(LabNetwork.reservations(of: LabNetwork.addresses(inXML: used)) == [mine])
    }

    @Test func `a network without DHCP has no usable subnet`() {
        #expect(LabNetwork.subnet(inXML: "<network><ip address='10.0.0.1' prefix='24'/></network>") == nil)
        #expect(LabNetwork.subnet(inXML: "<network/>") == nil)
        #expect(LabNetwork.subnet(inXML: "not xml") == nil)
    }

    @Test func `a network XML can be read back`() throws {
        let subnet = try MachineSubnet("10.7.3.1/20")
        #expect(LabNetwork.subnet(inXML: LabNetwork.xml(name: "a&b", subnet: subnet)) == subnet)
    }

    @Test func `subnets in use are skipped`() throws {
        #expect(LabNetwork.firstFree(besides: [])?.description == "192.168.99.1/24")
        let taken = try [MachineSubnet("192.168.99.7/24"), MachineSubnet("192.168.98.129/25")]
        #expect(LabNetwork.firstFree(besides: taken)?.description == "192.168.97.1/24")
        #expect(try LabNetwork.firstFree(besides: [MachineSubnet("192.168.1.1/16")]) == nil)
    }

    @Test func `subnets that a VPN reaches are skipped`() throws {
        let table = """
            Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
            eth0\t00000000\t0100000A\t0003\t0\t0\t0\t00000000\t0\t0\t0
            tun0\t0000A8C0\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0
            tun0\t0063A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
            tun0\t0762A8C0\t00000000\t0005\t0\t0\t0\tFFFFFFFF\t0\t0\t0

            """
        let routes = HostInterfaces.routes(in: table)
        #expect(routes.map(\.destination.description) == ["0.0.0.0/0", "192.168.0.0/16", "192.168.99.0/24", "192.168.98.7/32"])
        #expect(routes.last?.interface == "tun0")
        #expect(LabNetwork.firstFree(besides: [], routes: routes)?.description == "192.168.97.1/24")
    }

    @Test func `a name that another user has reserved is not used again`() throws {
        let taken = [LabNetwork.Reservation(name: "n1", mac: "52:54:00:a8:7a:64", address: "192.168.122.100")]
        let names = LibvirtNames(user: "alice", instance: nil).reservations("n1")
        #expect(try LabNetwork.freeName(names, taken: [], network: "default") == "n1")
        #expect(try LabNetwork.freeName(names, taken: taken, network: "default") == "n1-alice")
        #expect(throws: MachineError.self) { try LabNetwork.freeName(["n1"], taken: taken, network: "default") }
    }

    @Test func `an IP address determines the MAC address`() throws {
        let first = try #require(IPv4Address("192.168.99.100"))
        #expect(first.machineMAC == "52:54:00:a8:63:64")
        #expect(IPv4Address(first.number + 1).machineMAC != first.machineMAC)
    }

    @Test(arguments: ["192.168.99.0/24", "192.168.99.255/24", "192.168.99.1", "192.168.99.1/33", "x/24", "1.2.3.4/8", ""])
    func `invalid subnets are rejected`(_ text: String) {
        #expect(throws: MachineSubnet.Problem.self) { try MachineSubnet(text) }
    }
}
