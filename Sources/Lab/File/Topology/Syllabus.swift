/// The description of a lesson as a part of a course.
public struct Syllabus: Sendable, Equatable {
    public enum Level: String, Sendable, CaseIterable { case beginner, intermediate, advanced }

    public var title: LocalizedText?
    /// The place among the lessons of a course.
    public var order: Int?
    public var level: Level?
    /// The time that a learner needs.
    public var duration: Duration?
    /// Markdown for the beginning of the lesson.
    public var goals: LocalizedText?
    /// Markdown for its end.
    public var summary: LocalizedText?

    public init() {}
}
