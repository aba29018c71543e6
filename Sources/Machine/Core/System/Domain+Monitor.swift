import Foundation
import Libvirt
import MachineModel

extension Domain {
    /// Sends a command to QEMU's monitor (QMP), and returns its result. Blocks.
    @discardableResult
    func command(_ name: String, _ arguments: [String: Any] = [:], files: [CInt] = []) throws -> Any? {
        let request: [String: Any] = ["execute": name, "arguments": arguments]
        let json = String(decoding: try JSONSerialization.data(withJSONObject: request), as: UTF8.self)
        let text = files.isEmpty ? try monitorCommand(json) : try monitorCommand(json, files: files)
        let answer = try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any] ?? [:]
        if let error = answer["error"] as? [String: Any] {
            throw MachineError.failed("QEMU refuses \(name): \(error["desc"] as? String ?? text)")
        }
        return answer["return"]
    }
}
