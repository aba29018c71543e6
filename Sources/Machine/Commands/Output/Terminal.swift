import Foundation

/// Writes to standard output and standard error.
enum Terminal {
    /// Prints a line of results or progress.
    static func out(_ line: String) { write(line.printable + "\n", to: FileHandle.standardOutput) }
    /// Prints an error, or any other line that must stay out of a command's result.
    static func error(_ line: String) { write(line.printable + "\n", to: FileHandle.standardError) }
    /// Prints a text without adding a newline.
    static func raw(_ text: String) { write(text, to: FileHandle.standardOutput) }

    private static func write(_ text: String, to handle: FileHandle) {
        // A closed pipe (`| head`) is not an error.
        try? handle.write(contentsOf: Data(text.utf8))
    }

    /// Prints a question and reads the answer; nil at the end of input.
    static func ask(_ question: String) -> String? {
        raw(question)
        return readLine()
    }
}
