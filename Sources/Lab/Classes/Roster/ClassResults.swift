import Foundation

/// The results of a class for a spreadsheet. The trainer's page writes the same columns.
public enum ClassResults {
    private static let columns = [
        "student", "name", "exercises done", "exercises", "minutes", "shown by lab", "hints", "undos", "wrong answers", "message",
    ]

    /// Returns CSV (RFC 4180), with the mark by which spreadsheets recognise UTF-8.
    ///
    /// - Parameter students: without a seat if their host does not answer.
    public static func csv(_ students: [(number: Int, name: String, seat: ClassStatus.Seat?)], now: Date = Date()) -> String {
        let rows = students.map { number, name, seat -> [String] in
            guard let seat else { return ["\(number)", text(name)] + Array(repeating: "", count: columns.count - 2) }
            let effort = seat.effort ?? .init()
            let minutes = effort.began.map { Int(((effort.finished ?? now).timeIntervalSince($0) / 60).rounded()) } ?? 0
            let done = effort.finished != nil ? seat.exercises : seat.exercise.map { $0 - 1 } ?? seat.exercises
            let counts = [done, seat.exercises, minutes, seat.shown?.count ?? 0, effort.hints, effort.undos, effort.wrongAnswers]
            return ["\(number)", text(name)] + counts.map(String.init) + [text(seat.missing ?? "")]
        }
        return "\u{FEFF}" + ([columns] + rows).map { $0.joined(separator: ",") + "\r\n" }.joined()
    }

    /// Quotes a text. An apostrophe keeps a spreadsheet from reading a formula, a number or a date.
    private static func text(_ text: String) -> String {
        let isPlain = text.first.map { $0.isLetter || $0 == "`" } ?? true
        return "\"" + (isPlain ? "" : "'") + text.replacing("\"", with: "\"\"") + "\""
    }
}
