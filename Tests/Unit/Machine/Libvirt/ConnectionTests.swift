import Glibc
import Testing

@testable import Libvirt

@Suite
struct ConnectionTests {
    @Test func `a connection reports URI and versions`() throws {
        let connection = try Connection(uri: "test:///default")
        #expect(try connection.uri == "test:///default")
        #expect(try !connection.hostname.isEmpty)
        #expect(try connection.libvirtVersion >= LibvirtVersion(major: 8, minor: 2, micro: 0))
        #expect(try connection.hypervisorVersion.description.split(separator: ".").count == 3)
    }

    @Test func `capabilities are an XML document`() throws {
        #expect(try Connection(uri: "test:///default").capabilities().contains("<capabilities>"))
    }

    @Test func `an unreachable daemon is an error with the URI`() {
        let error = libvirtError { _ = try Connection(uri: "qemu:///system?socket=/run/no-such-directory/socket&mode=legacy") }
        #expect(error?.code == .systemError)
        #expect(error?.systemError == ENOENT)
        #expect(error?.description.hasPrefix("cannot connect to libvirt at qemu:///system") == true)
        #expect(error?.message.contains("/run/no-such-directory/socket") == true)
    }

    @Test func `errors are recognised in any language`() {
        let denied = LibvirtError(code: .systemError, message: "Keine Berechtigung", operation: "", systemError: EACCES)
        #expect(denied.isPermissionDenied)
        let busy = LibvirtError(code: .internalError, message: "In Pool 'swarmlab' laufen asynchrone Jobs.", operation: "")
        #expect(busy.isPoolBusy && !busy.isPermissionDenied)
    }

    @Test func `an unknown driver is an error`() {
        #expect(libvirtError { _ = try Connection(uri: "nonesuch:///system") }?.code != nil)
    }

    @Test func `a read-only connection rejects changes`() throws {
        let connection = try Connection(uri: "test:///default", readOnly: true)
        #expect(try connection.domain(named: "test") != nil)
        let error = libvirtError { _ = try connection.defineDomain(xml: TestDriver.domainXML(named: "x")) }
        #expect(error?.code == .operationDenied)
    }

    @Test func `objects keep their connection open`() throws {
        let domain = try #require(try TestDriver.connect().domain(named: "made-up"))
        #expect(try domain.isActive)
    }
}
