import LabClasses

/// The progress and the results of a class, for a terminal or a spreadsheet.
struct ClassTable {
    private let plan: ClassPlan
    /// By the students' numbers. Those of a host that does not answer are missing.
    private var seats: [Int: ClassStatus.Seat] = [:]

    init(_ plan: ClassPlan, reports: [ClassDirector.Report], language: String) {
        self.plan = plan
        for student in plan.students {
            seats[student.number] = reports.first { $0.host == student.host }?.status?.seats.first { $0.number == student.number }
            seats[student.number]?.translate(to: language)
        }
    }

    private var records: [Int: ExamRecord] {
        plan.students.reduce(into: [:]) { $0[$1.number] = seats[$1.number]?.record ?? $1.record }
    }

    var csv: String {
        ClassResults.csv(plan.students.map { ($0.number, $0.name, seats[$0.number]) }, exam: plan.exam, records: records)
    }

    var text: String {
        let rows = plan.students.map { ["\($0.number)", $0.name, $0.host] + Self.cells(seats[$0.number]) }
        let progress = Terminal.table([["STUDENT", "NAME", "HOST", "EXERCISE", "FOR", "STATE"]] + rows)
        return plan.exam.map { progress + "\n\n" + results(of: $0) } ?? progress
    }

    private func results(of exam: Exam) -> String {
        let (labels, records) = (Array(exam.labels.joined()), records)
        let rows = plan.students.map { student -> [String] in
            let record = records[student.number]
            let marks = record?.marks.joined().map(\.rawValue) ?? labels.map { _ in "" }
            let counts = [record.map { "\($0.points)/\(labels.count)" }, seats[student.number]?.effort.map { "\($0.hints)" }]
            return ["\(student.number)", student.name] + counts.map { $0 ?? "" } + marks
        }
        return Terminal.table([["STUDENT", "NAME", "POINTS", "HINTS"] + labels] + rows)
    }

    private static func cells(_ seat: ClassStatus.Seat?) -> [String] {
        guard let seat else { return ["", "", "unknown"] }
        let exercise = seat.exercise.map { "\($0)/\(seat.exercises) \(seat.title)" } ?? (seat.exercises > 0 ? "finished" : "")
        switch seat.phase {
        case .ready:
            return [
                exercise, seat.since.age, (seat.isOnline ? "online" : "offline") + (seat.helpSince == nil ? "" : ", needs help"),
            ]
        case .waiting, .preparing, .failed:
            return [exercise, "", seat.phase.rawValue + (seat.detail.isEmpty ? "" : ": \(seat.detail)")]
        }
    }
}
