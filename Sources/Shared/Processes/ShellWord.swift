/// Quoting for a POSIX shell.
public enum ShellWord {
    /// Quotes a word so that a POSIX shell reads it unchanged. Words without special characters stay unquoted.
    public static func quote(_ word: String) -> String {
        let safe = word.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"):
                true
            default: "@%+=:,./-_".utf8.contains(byte)
            }
        }
        if safe && !word.isEmpty { return word }
        return "'" + word.split(separator: "'", omittingEmptySubsequences: false).joined(separator: "'\\''") + "'"
    }

    /// Quotes each word, and joins them with spaces.
    public static func quote(all words: [String]) -> String { words.map(quote).joined(separator: " ") }
}
