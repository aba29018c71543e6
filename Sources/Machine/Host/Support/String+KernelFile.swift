import Foundation

extension String {
    /// Reads a file in /proc, of which `String(contentsOfFile:)` returns only the first page. Empty if it cannot be read.
    package init(kernelFile path: String) {
        self.init(decoding: (try? FileHandle(forReadingAtPath: path)?.readToEnd()) ?? Data(), as: UTF8.self)
    }
}
