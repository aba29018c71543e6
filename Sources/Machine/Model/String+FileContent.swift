import Foundation

extension String {
    /// Decodes a text file: UTF-8, or UTF-16 if it has a byte order mark. Returns nil for anything else.
    package init?(fileContent data: Data) {
        let isUTF16 = data.starts(with: [0xFF, 0xFE]) || data.starts(with: [0xFE, 0xFF])
        guard let text = String(data: data, encoding: isUTF16 ? .utf16 : .utf8), !text.utf8.contains(0) else { return nil }
        self = text
    }
}
