import Libvirt
import Testing

@Suite
struct DomainTests {
    @Test func `domains are found by name and UUID, or nil`() throws {
        let connection = try TestDriver.connect()
        let domain = try #require(try connection.domain(named: "made-up"))
        #expect(domain.uuid == "6695eb01-f6a4-8304-79aa-97f2502e193f")
        #expect(try connection.domain(uuid: domain.uuid)?.name == "made-up")
        #expect(try connection.domains().map(\.name) == ["made-up"])
        #expect(try connection.domain(named: "unknown") == nil)
        #expect(try connection.domain(uuid: "00000000-0000-0000-0000-000000000001") == nil)
    }

    @Test func `an invalid UUID is an error`() throws {
        let connection = try TestDriver.connect()
        #expect(libvirtError { _ = try connection.domain(uuid: "no uuid") }?.code == .invalidArgument)
    }

    @Test func `the state follows start, pause, stop and removal`() throws {
        let connection = try TestDriver.connect()
        let domain = try connection.defineDomain(xml: TestDriver.domainXML(named: "n1"))
        #expect(domain.name == "n1")
        #expect(try domain.isPersistent)
        #expect(try !domain.isActive)
        #expect(try domain.id == nil)
        #expect(try domain.state().state == .shutOff)

        try domain.start()
        #expect(try domain.state().state == .running)
        #expect(try domain.id != nil)
        try domain.suspend()
        #expect(try domain.state().state == .paused)
        try domain.resume()
        #expect(try domain.state().state == .running)

        try domain.shutdown()
        #expect(try domain.state().state == .shutOff)
        #expect(try domain.state().wasShutDownByGuest)
        try domain.start()
        try domain.destroy()
        #expect(try domain.state().state == .shutOff)
        #expect(try !domain.state().wasShutDownByGuest)

        try domain.undefine([.managedSave])
        #expect(try connection.domain(named: "n1") == nil)
    }

    @Test func `a transient domain disappears when it stops`() throws {
        let connection = try TestDriver.connect()
        let domain = try connection.createDomain(xml: TestDriver.domainXML(named: "passing"))
        #expect(try domain.isActive)
        #expect(try !domain.isPersistent)
        try domain.destroy()
        #expect(try connection.domain(named: "passing") == nil)
        #expect(libvirtError { _ = try domain.state() }?.code == .noDomain)
    }

    @Test func `stopping an inactive domain is an error with its name`() throws {
        let domain = try #require(try TestDriver.connect().domain(named: "made-up"))
        try domain.destroy()
        let error = libvirtError { try domain.destroy() }
        #expect(error?.code == .operationInvalid)
        #expect(error?.description == "cannot stop domain made-up: Requested operation is not valid: domain is not running")
    }

    @Test func `invalid XML is an error`() throws {
        let connection = try TestDriver.connect()
        #expect(libvirtError { _ = try connection.defineDomain(xml: "<domain") }?.code == .xmlDetail)
        let error = libvirtError { _ = try connection.defineDomain(xml: "<domain type='test'></domain>") }
        #expect(error?.operation == "define a domain")
    }

    @Test func `names may contain markup`() throws {
        let connection = try TestDriver.connect()
        let name = "a<b>&'\"c<memory>1"
        let domain = try connection.defineDomain(xml: TestDriver.domainXML(named: name))
        #expect(domain.name == name)
        #expect(try connection.domain(named: name) != nil)
    }

    @Test func `autostart can be changed`() throws {
        let domain = try TestDriver.connect().defineDomain(xml: TestDriver.domainXML(named: "n1"))
        #expect(try !domain.autostart)
        try domain.setAutostart(true)
        #expect(try domain.autostart)
    }

    @Test func `saved memory can be removed`() throws {
        let domain = try TestDriver.connect().defineDomain(xml: TestDriver.domainXML(named: "n1"))
        try domain.start()
        #expect(try !domain.hasManagedSave)
        try domain.managedSave()
        #expect(try domain.hasManagedSave)
        #expect(try domain.state().state == .shutOff)
        try domain.removeManagedSave()
        #expect(try !domain.hasManagedSave)
    }

    @Test func `unsupported operations have their own error code`() throws {
        let domain = try #require(try TestDriver.connect().domain(named: "made-up"))
        #expect(libvirtError { _ = try domain.monitorCommand("{}") }?.code == .noSupport)
        #expect(libvirtError { _ = try domain.agentCommand("{}", timeout: 1) }?.code == .noSupport)
    }
}
