import Foundation

/// The results of a class for a spreadsheet. The trainer's page writes the same columns.
public enum ClassResults {
    private static let columns = [
        "student", "name", "exercises done", "exercises", "minutes", "shown by lab", "hints", "undos", "wrong answers", "message",
    ]

    /// Returns CSV (RFC 4180), with the mark by which spreadsheets recognise UTF-8.
    ///
    /// - Parameters:
    ///   - students: without a seat if their host does not answer.
    ///   - records: the last known results in the exam, by the students' numbers.
    public static func csv(
        _ students: [(number: Int, name: String, seat: ClassStatus.Seat?)], exam: Exam? = nil, records: [Int: ExamRecord] = [:],
        now: Date = Date()
    ) -> String {
        let headings = columns + (exam.map { ["points"] + $0.labels.joined().map(text) + ["seeds"] } ?? [])
        let rows = students.map { number, name, seat in
            let row = ["\(number)", text(name)] + (seat.map { cells($0, now) } ?? Array(repeating: "", count: columns.count - 2))
            let results = records[number].map(cells) ?? Array(repeating: "", count: headings.count - columns.count)
            return row + results
        }
        return "\u{FEFF}" + ([headings] + rows).map { $0.joined(separator: ",") + "\r\n" }.joined()
    }

    private static func cells(_ seat: ClassStatus.Seat, _ now: Date) -> [String] {
        let effort = seat.effort ?? .init()
        let minutes = effort.began.map { Int(((effort.finished ?? now).timeIntervalSince($0) / 60).rounded()) } ?? 0
        let done = seat.done ?? 0
        let counts = [done, seat.exercises, minutes, seat.shown?.count ?? 0, effort.hints, effort.undos, effort.wrongAnswers]
        return counts.map(String.init) + [text(seat.missing ?? "")]
    }

    private static func cells(_ record: ExamRecord) -> [String] {
        let points: [String] = record.marks.joined().map { $0 == .open ? "" : $0 == .passed ? "1" : "0" }
        return ["\(record.points)"] + points + [record.seeds.map(String.init).joined(separator: " ")]
    }

    /// Quotes a text. An apostrophe keeps a spreadsheet from reading a formula, a number or a date.
    private static func text(_ text: String) -> String {
        let isPlain = text.first.map { $0.isLetter || $0 == "`" } ?? true
        return "\"" + (isPlain ? "" : "'") + text.replacing("\"", with: "\"\"") + "\""
    }
}
