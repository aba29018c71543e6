import LabCore

/// The lessons of the course as a table for terminals.
struct LessonList {
    let text: String

    /// The same in all languages, because scripts read them.
    private static let columns = ["LESSON", "EXERCISES", "ABOUT", "LEVEL", "TIME", "FINISHED", "PART"]

    init(_ course: Course, language: String) {
        let (lessons, phrases) = (course.lessons(), Phrases(language: language))
        let rows = lessons.map { lesson in
            let (topology, syllabus) = (lesson.topology, lesson.topology.syllabus)
            let progress = (lesson.done.map { "\($0)/" } ?? "") + "\(lesson.exercises)"
            return [
                topology.name, progress, topology.summary[language],
                syllabus.level.map { phrases.levels[$0] ?? $0.rawValue } ?? "",
                syllabus.duration.map { "\(Int($0.seconds / 60)) min" } ?? "", lesson.isFinished ? "✓" : "",
                syllabus.part.map { phrases.parts[$0] ?? $0.rawValue } ?? "",
            ]
        }
        let next = lessons.first { !$0.isFinished }.map { "\n\n\(phrases.beginWith) lab learn \($0.topology.name)" } ?? ""
        text = Terminal.table([Self.columns] + rows) + next + "\n\(phrases.inBrowser) lab learn --page"
    }
}
