import Crypto
import Foundation
import LabFile

/// Keys that people type from a printed sheet. Case, spaces and hyphens do not matter.
public enum ClassKey {
    /// The characters that count.
    static func normalized(_ text: String) -> String {
        text.prefix(200).lowercased().filter { $0.isASCII && ($0.isLetter || $0.isNumber) }
    }

    /// SHA-256 of a key in hexadecimal digits, as in ``ClassRoster/elsewhere``.
    public static func digest(_ key: String) -> String { hexadecimal(SHA256.hash(data: Data(normalized(key).utf8))).joined() }

    /// Compares in a time that does not depend on the first difference.
    public static func areEqual(_ one: String, _ other: String) -> Bool {
        let (a, b) = (Array(digest(one).utf8), Array(digest(other).utf8))
        return !normalized(one).isEmpty && zip(a, b).reduce(0) { $0 | ($1.0 ^ $1.1) } == 0
    }

    /// SHA-256 of the first certificate in a PEM file, as browsers show it: `AB:CD:…`.
    public static func fingerprint(ofCertificate file: URL) throws -> String {
        let text = try String(contentsOf: file, encoding: .utf8)
        let lines = text.split(separator: "\n").drop { !$0.hasPrefix("-----BEGIN CERTIFICATE") }.dropFirst()
            .prefix { !$0.hasPrefix("-----END") }
        guard let bytes = Data(base64Encoded: lines.joined(), options: .ignoreUnknownCharacters), !bytes.isEmpty else {
            throw LabError("\(file.path) contains no certificate")
        }
        return hexadecimal(SHA256.hash(data: bytes)).map { $0.uppercased() }.joined(separator: ":")
    }

    private static func hexadecimal(_ bytes: some Sequence<UInt8>) -> [String] {
        bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }
    }
}
