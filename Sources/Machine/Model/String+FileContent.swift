import Foundation

extension String {
    /// Decodes a text file: UTF-8, or a wide encoding, in which some Windows programs save texts.
    package init?(fileContent data: Data) {
        let encoding: Encoding =
            switch Array(data.prefix(4)) {
            case [0xFF, 0xFE, 0, 0], [0, 0, 0xFE, 0xFF]: .utf32
            case let start where start.starts(with: [0xFF, 0xFE]) || start.starts(with: [0xFE, 0xFF]): .utf16
            // Without a byte order mark, the file has to begin with an ASCII character.
            case let start where start.count > 1 && start[0] != 0 && start[1] == 0: .utf16LittleEndian
            case let start where start.count > 1 && start[0] == 0 && start[1] != 0: .utf16BigEndian
            default: .utf8
            }
        self.init(data: data, encoding: encoding)
    }
}
