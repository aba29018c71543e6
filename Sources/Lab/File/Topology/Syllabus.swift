/// The description of a lesson as a part of a course.
public struct Syllabus: Sendable, Equatable {
    public enum Level: String, Sendable, CaseIterable { case beginner, intermediate, advanced }
    /// The parts of the course, in order.
    public enum Part: String, Sendable, CaseIterable { case basics, applications, operations, practice, tutorials }

    public var title: LocalizedText?
    public var part: Part?
    /// The path of the picture on the start page.
    public var picture: String?
    /// The place among the lessons of a course.
    public var order: Int?
    public var level: Level?
    /// The time that a learner needs.
    public var duration: Duration?
    /// Markdown for the beginning of the lesson.
    public var goals: LocalizedText?
    /// Markdown for its end.
    public var summary: LocalizedText?
    /// True if light machines keep the results of its exercises through a power failure.
    public var isRestartable = false

    public init() {}
}
