import Foundation
import Processes

/// Writes to standard output and standard error.
enum Terminal {
    /// Prints a line of results or progress.
    static func out(_ line: String) { raw(line.printable + "\n") }
    /// Prints an error, or any other line that must stay out of a command's result.
    static func error(_ line: String) { StandardStream.errors.write(line.printable + "\n") }
    /// Prints a text without adding a newline.
    static func raw(_ text: String) { StandardStream.output.write(text) }

    /// Prints a question and reads the answer; nil at the end of input.
    static func ask(_ question: String) -> String? {
        raw(question)
        return readLine()
    }
}
