import Foundation
import Libvirt
import MachineModel

/// Makes QEMU free the blocks of a layer to which it writes zeros. All calls block.
///
/// Before version 10.1, a merge writes everything that the guest has discarded as zeros, so one `fstrim` would grow a layer to the size of
/// its disk. libvirt has this setting only for the current layer. Protocol: QEMU QMP Reference Manual, `blockdev-reopen`.
struct ZeroDetection {
    let domain: Domain

    /// - Parameter below: the path of the layer's backing file.
    func enable(for layer: String, upon below: String?) throws {
        let nodes = try domain.command("query-named-block-nodes", ["flat": true]) as? [[String: Any]] ?? []
        func node(of path: String, driver: String) throws -> String {
            let node = nodes.first { $0["file"] as? String == path && $0["drv"] as? String == driver }
            guard let name = node?["node-name"] as? String else { throw MachineError.failed("QEMU has not opened \(path)") }
            return name
        }
        let options: [String: Any] = [
            "driver": "qcow2",
            "node-name": try node(of: layer, driver: "qcow2"),
            "file": try node(of: layer, driver: "file"),
            "backing": try below.map { try node(of: $0, driver: "qcow2") } ?? NSNull(),
            "read-only": true,
            "discard": "unmap",
            "detect-zeroes": "unmap",
        ]
        try domain.command("blockdev-reopen", ["options": [options]])
    }
}
