import Libvirt
import TestRequirements
import Testing

@testable import MachineCore
@testable import MachineModel

struct HostShellTests {
    @Test(.needsRoot) func `a failed script is an error with its output`() async throws {
        let shell = HostShell(host: LibvirtHost(uri: LibvirtHost.containerURI))
        try await shell.run("[ \"$1\" = 'a  b' ]", ["a  b"], doing: "comparing")
        await #expect(throws: MachineError.failed("writing failed: no space")) {
            try await shell.run("echo no space >&2; false; echo not reached", [], doing: "writing")
        }
    }
}
