import Foundation

/// The checkout that the tests belong to. `#filePath` does not lead there, because `make` compiles a copy of the sources.
public enum Checkout {
    /// Returns a file of the checkout, such as `labs/faults.yaml`.
    public static func file(_ path: String) -> URL { root.appending(path: path) }

    /// The folder in `SWARMLAB_CHECKOUT`, or else the current one, as with `swift test`.
    private static let root = URL(
        filePath: ProcessInfo.processInfo.environment["SWARMLAB_CHECKOUT"] ?? FileManager.default.currentDirectoryPath,
        directoryHint: .isDirectory)
}
