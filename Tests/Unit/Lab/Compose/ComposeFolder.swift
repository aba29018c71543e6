import Foundation
import LabFakes

@testable import LabCompose

/// A temporary folder `shop` with the files of a Compose project.
final class ComposeFolder {
    let url = TestFolder.path().appending(path: "shop")

    /// - Parameter compose: the text of `compose.yaml`.
    init(_ compose: String, _ others: [String: String] = [:]) throws {
        for (name, text) in others.merging(["compose.yaml": compose], uniquingKeysWith: { $1 }) {
            let file = url.appending(path: name)
            try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
            try Data(text.utf8).write(to: file)
        }
    }

    deinit { try? FileManager.default.removeItem(at: url.deletingLastPathComponent()) }

    func stack(with overrides: [String] = [], environment: [String: String] = [:]) throws -> Stack {
        defer { withExtendedLifetime(self) {} }
        return try Stack((["compose.yaml"] + overrides).map { url.appending(path: $0) }, environment: environment)
    }

    /// Reads an expected mapping.
    static func value(_ yaml: String) throws -> ComposeValue {
        try withExtendedLifetime(ComposeFolder(yaml)) {
            try ComposeFile.documents(of: $0.url.appending(path: "compose.yaml"), variables: .init([:]))[0].root
        }
    }
}
