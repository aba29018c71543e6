import Foundation
import Libvirt

/// libvirt's built-in test driver: a simulated hypervisor in this process, without a daemon.
enum TestDriver {
    /// Opens a connection with a state of its own, because all connections to `test:///default` share theirs and tests run
    /// concurrently. It has a running domain `made-up`, a network `made-up-net` and a storage pool `made-up-pool`.
    static func connect() throws -> Connection {
        let file = FileManager.default.temporaryDirectory.appendingPathComponent("libvirt-tests-\(UUID()).xml")
        try Data(state.utf8).write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        return try Connection(uri: "test://\(file.path)")
    }

    static let state = """
        <node>
          <domain type='test'><name>made-up</name><uuid>6695eb01-f6a4-8304-79aa-97f2502e193f</uuid>
            <memory unit='MiB'>64</memory><vcpu>1</vcpu><os><type>hvm</type></os></domain>
          <network><name>made-up-net</name><bridge name='virbr7'/><ip address='192.168.7.1' netmask='255.255.255.0'/></network>
          <pool type='dir'><name>made-up-pool</name><target><path>/made-up/pool &amp; more</path></target></pool>
        </node>
        """

    static func domainXML(named name: String) -> String {
        """
        <domain type='test'><name>\(XMLText.escape(name))</name><memory unit='MiB'>64</memory><vcpu>1</vcpu>\
        <os><type>hvm</type></os></domain>
        """
    }
}

/// Returns the libvirt error that the body throws, if any.
func libvirtError(_ body: () throws -> Void) -> LibvirtError? {
    do {
        try body()
        return nil
    } catch {
        return error as? LibvirtError
    }
}
