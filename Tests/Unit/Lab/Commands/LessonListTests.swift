import Foundation
import LabCore
import LabFile
import MachineHost
import Testing

@testable import LabCommands

@Suite struct LessonListTests {
    @Test(arguments: ["en", "fr"]) func `the first columns keep their names and places`(language: String) throws {
        let lesson = try #require(
            TopologyReader.read("name: t\ndescription: about\nmachines: {m: none}\nsteps: [{text: a}]").topology)
        let course = Course(store: MachineStore(root: URL(filePath: "/nonexistent")), labs: [lesson])
        let rows = LessonList(course, language: language).text.split(separator: "\n").map { $0.split(separator: " ").prefix(3) }
        #expect(rows.prefix(2) == [["LESSON", "EXERCISES", "ABOUT"], ["t", "1", "about"]])
    }
}
