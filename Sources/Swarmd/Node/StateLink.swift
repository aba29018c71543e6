import FoundationEssentials
import SwarmSecurity

/// The hidden link through which swarmd finds its state in the engine's folder, also while the engine does not run.
///
/// It cannot have the name of `--state-dir`: people archive that path, and would get nothing but the link.
public struct StateLink: Sendable {
    private let visible: String
    private let hidden: String

    /// - Parameter stateDirectory: the value of `--state-dir`, such as `/var/lib/swarmd`.
    public init(for stateDirectory: String) {
        let url = URL(filePath: stateDirectory)
        visible = url.path
        hidden = url.deletingLastPathComponent().appending(path: ".\(url.lastPathComponent)-state").path
    }

    /// The path that leads to the state now.
    public var path: String { Self.exists(hidden) && (!Self.exists(visible) || isForwarded) ? hidden : visible }

    /// Moves what a former release has at the visible path to the hidden one, and returns that.
    ///
    /// Until ``finish()``, the visible path leads there, so that the former release still works if this one does not start.
    public func take() throws -> String {
        guard Self.exists(visible), !isForwarded else { return hidden }
        if (try? FileManager.default.destinationOfSymbolicLink(atPath: hidden)) != nil { try FileSystem.remove(hidden) }
        try FileSystem.move(visible, to: hidden)
        try FileManager.default.createSymbolicLink(atPath: visible, withDestinationPath: hidden)
        return hidden
    }

    public func finish() throws {
        if isForwarded { try FileSystem.remove(visible) }
    }

    private var isForwarded: Bool { (try? FileManager.default.destinationOfSymbolicLink(atPath: visible)) == hidden }

    /// A link exists even if its target does not.
    private static func exists(_ path: String) -> Bool { (try? FileManager.default.attributesOfItem(atPath: path)) != nil }
}
