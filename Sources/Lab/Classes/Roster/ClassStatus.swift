import Foundation
import LabCore

/// A host's report about its part of a class.
public struct ClassStatus: Codable, Sendable, Equatable {
    public struct Seat: Codable, Sendable, Equatable {
        public enum Phase: String, Codable, Sendable {
            /// Other labs come first.
            case waiting
            /// The machines are being created, or return to an earlier state.
            case preparing
            case ready
            case failed
        }

        /// The student's number.
        public var number: Int
        public var phase: Phase
        /// The operation in progress, or the reason of the failure.
        public var detail: String
        /// The number of the current exercise, starting at 1; nil without a lesson, and after its end.
        public var exercise: Int?
        public var exercises: Int
        /// The title of the current exercise.
        public var title: String
        public var finishedSteps: Int
        /// The time at which the student reached this exercise.
        public var since: Date
        /// True while a browser of the student is connected.
        public var isOnline: Bool
        /// The message of the check that does not hold.
        public var missing: String?
        /// The numbers of the exercises that `lab` has shown or done, starting at 1.
        public var shown: [Int]?
        public var effort: LessonEffort?
        /// The time at which the student has asked for help; nil if they need none.
        public var helpSince: Date?
        /// The number of exercises that are done, which may include the current one.
        public var done: Int?
        /// ``title`` and ``missing`` by language.
        public var summaries: [String: LessonView.Summary]?
        /// Nil outside of an exam.
        public var record: ExamRecord?

        public init(
            number: Int, phase: Phase = .waiting, detail: String = "", exercise: Int? = nil, exercises: Int = 0,
            title: String = "",
            finishedSteps: Int = 0, since: Date = Date(), isOnline: Bool = false
        ) {
            self.number = number
            self.phase = phase
            self.detail = detail
            self.exercise = exercise
            self.exercises = exercises
            self.title = title
            self.finishedSteps = finishedSteps
            self.since = since
            self.isOnline = isOnline
        }

        /// Shows the texts in another language, if the lesson has it.
        public mutating func translate(to language: String) {
            guard let summary = summaries?[language] ?? summaries?[String(language.prefix { $0 != "-" })] else { return }
            (title, missing) = (summary.title, summary.missing)
        }
    }

    /// In order of their numbers.
    public var seats: [Seat]
    /// The address for students, such as `https://192.168.1.10:8443`.
    public var address: String
    /// SHA-256 of the certificate, as browsers show it: `AB:CD:…`.
    public var fingerprint: String
    /// The port of the trainer's page, without TLS and only on this host, for connections through SSH.
    public var localPort: Int
    /// The last request for a check that all seats have followed. See ``ClassStore/checkRequest()``.
    public var checked: String?

    public init(seats: [Seat] = [], address: String = "", fingerprint: String = "", localPort: Int = 0) {
        self.seats = seats
        self.address = address
        self.fingerprint = fingerprint
        self.localPort = localPort
    }
}
