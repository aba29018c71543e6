import Foundation

extension URL {
    /// The folder for temporary files of the size of images. `/tmp` may be in memory.
    package static var largeTemporaryDirectory: URL {
        let isChosen = ProcessInfo.processInfo.environment["TMPDIR"]?.isEmpty == false
        return isChosen || access("/var/tmp", W_OK) != 0 ? FileManager.default.temporaryDirectory : URL(filePath: "/var/tmp")
    }
}
