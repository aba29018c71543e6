import Foundation
import LabFile
import MachineModel
import Processes

extension Stack {
    /// Says why `docker stack deploy` would not deploy the user's files as this stack, and ends with the command that does; nil if it would.
    package var productionAdvice: String? {
        var reasons = original.obstacles.prefix(1).map { "would refuse the original (\($0.printableLine.prefix(200)))" }
        if !original.variablesOfFile.isEmpty {
            reasons.append("does not read \(original.variablesOfFile.joined(separator: ", ")) from .env")
        }
        guard !reasons.isEmpty else { return nil }
        var preparations: [String] = []
        if hasBuilds { preparations.append("push the images that were built") }
        if !mounts.isEmpty { preparations.append("copy the mounted files below \(Self.mountFolder) on each node") }
        if hasInlineContent { preparations.append("put the inline configs and secrets into the files that the output names") }
        let here = FileManager.default.currentDirectoryPath + "/"
        let files = original.files.map { String($0.absoluteURL.path.trimmingPrefix(here)) }
        return """
            docker stack deploy \(reasons.joined(separator: ", and ")). To deploy exactly this in production, \
            \(preparations.map { "\($0), then " }.joined())run:
            lab try --print \(ShellWord.quote(all: files)) | docker stack deploy --compose-file - \(name)
            """
    }
}
