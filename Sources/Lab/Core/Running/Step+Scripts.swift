import Foundation
import LabFile
import Processes

extension Step {
    /// Runs a script on this computer. Its failure does not affect the next one, which has other machines.
    init(script: URL, isStrict: Bool) {
        let path = ShellWord.quote(script.path).replacing("${", with: "$${")
        // Files from an archive or another system may not be executable.
        let isExecutable = FileManager.default.isExecutableFile(atPath: script.path)
        let start = String(decoding: (try? FileHandle(forReadingFrom: script).read(upToCount: 80)) ?? Data(), as: UTF8.self)
        // Only bash takes its strictness from the session.
        let needsOption = isStrict && start.prefixMatch(of: #/#!.*[ \/](da)?sh\n/#) != nil
        let isText = !start.hasPrefix("#!") && !start.contains("\u{0}")
        let command = !isExecutable || isText ? "bash \(path)" : needsOption ? "sh -e \(path)" : path
        self.init(
            name: script.relativePath, action: .run(command, on: .host), expect: .init(), onFailure: .continue,
            timeout: .seconds(3600))
        isScript = true
    }
}
