import Crypto
import Foundation

/// Keeps secrets out of saved values, such as the session of host steps.
///
/// A saved value has `<withheld NAME CHECKSUM>` in place of a secret. Only the same secret restores it: the text may have matched by
/// coincidence, as the image `postgres:16` matches the password `postgres`.
extension Secrets {
    /// Replaces each secret by a reference.
    ///
    /// - Parameter isShell: true if values are in the double quotes of a shell.
    public func withholding(_ text: String, isShell: Bool = false) -> String {
        // A secret may contain another one.
        names.sorted { $0.key.count > $1.key.count }.reduce(text) { text, secret in
            let form = isShell ? Self.inDoubleQuotes(secret.key) : secret.key
            guard Data(text.utf8).range(of: Data(form.utf8)) != nil else { return text }
            let reference = "<withheld \(secret.value) \(Self.checksum(of: secret.key))>"
            return text.replacingOccurrences(of: form, with: reference, options: .literal)
        }
    }

    /// Replaces the references by their secrets. A reference stays if its secret has changed or is not set.
    public func restoring(_ text: String, isShell: Bool = false) -> String {
        references(in: text).reduce(text) { text, reference in
            guard let value = reference.value else { return text }
            return text.replacingOccurrences(of: reference.text, with: isShell ? Self.inDoubleQuotes(value) : value)
        }
    }

    /// Returns the names of the secrets that these texts refer to, and that have changed or are not set.
    public func changed(in texts: [String]) -> [String] {
        Set(texts.flatMap(references).filter { $0.value == nil }.map(\.name)).sorted()
    }

    private struct Reference {
        let text: String
        let name: String
        /// Nil if no current secret matches.
        let value: String?
    }

    private func references(in text: String) -> [Reference] {
        guard Data(text.utf8).range(of: Data("<withheld ".utf8)) != nil else { return [] }
        // References of 9c9f9315 have no checksum.
        return text.matches(of: #/<withheld ([^\s<>]+)(?: ([0-9a-f]{8}))?>/#).map { match in
            let secret = names.first { value, name in match.2.map { Self.checksum(of: value) == $0 } ?? (name == match.1) }
            return Reference(text: String(match.0), name: String(match.1), value: secret?.key)
        }
    }

    private static func inDoubleQuotes(_ value: String) -> String {
        value.map { "\\\"$`".contains($0) ? "\\\($0)" : String($0) }.joined()
    }

    private static func checksum(of value: String) -> String {
        SHA256.hash(data: Data(value.utf8)).prefix(4).map { String(format: "%02x", $0) }.joined()
    }
}
