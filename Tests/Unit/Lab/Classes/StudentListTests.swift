import Foundation
import LabFile
import Testing

@testable import LabClasses

@Suite struct StudentListTests {
    private func names(_ text: String, in file: String = "a.csv") throws -> [String] {
        try StudentList(text, of: URL(filePath: file)).names()
    }

    @Test(arguments: [
        "Docker course, autumn 2026;;\n;;\nName;Group;E-mail\nAnna;a;anna@example.org\nBob;b;bob@example.org",
        "Docker course\r\nName;E-mail\r\nAnna;anna@example.org\r\nBob;\r\n",
        "# from the office\n#,Name\n1,Anna\n# absent today\n2,Bob",
        "Name;E-mail\nNom;Courriel\nAnna;anna@example.org\nBob;bob@example.org",
        "Name,Email,Notes\nAnna,anna@example.org,\"vegetarian;\nleaves early\"\nBob,bob@example.org,",
        "Student,ID,Section\n    Points Possible,,\nAnna,17,A\nBob,18,A\n\"Student, Test\",19,A",
        "Nom de l’étudiant;Groupe\nAnna;A\nBob;B",
        "Nazwisko;Adres\nAnna;anna@example.org\nBob;bob@example.org",
        "Name,Email,Group\nAnna,anna@example.org,1\nBob,bob@example.org,3\nTotal,,4",
        "Name,Role\nAnna,Student\nBob,Participant",
        "Name,Role,Paid\nAnna,Student,No\nBob,Student,Yes",
        "identifier,github_username,name\nAnna,,\nbob,bob7,Bob",
        "Anna <anna@example.org>; \"Bob\" <bob@example.org>;",
        "Anna <anna@example.org>,\nBob <bob@example.org>",
        "Name,1,2\nAnna,x,\nBob,,x",
        "```csv\nImie,Email,Group\nAnna,anna@example.org,a\nBob,,b\n```",
        "Name, Note\nAnna, \"a, b\"\nBob, c",
        "ID,Name\n#17,Anna\n18,Bob",
    ])
    func `a list gives exactly its students`(text: String) throws {
        #expect(try names(text) == ["Anna", "Bob"])
    }

    @Test(arguments: [
        "identifier,name\nanna@example.org,\nbob@example.org,Bob", "anna@example.org; Bob <bob@example.org>",
        "<anna@example.org>, Bob <bob@example.org>",
    ])
    func `a student without a name has the address`(text: String) throws {
        #expect(try names(text) == ["anna@example.org", "Bob"])
    }

    @Test func `in an argument, a comma outside of quotes separates students`() {
        let text = "Anna, Bob <bob@example.org>, \"Example, Cleo\" <c@example.org>"
        #expect(StudentList.recipients(in: text, splitsNames: true) == ["Anna", "Bob", "Example, Cleo"])
    }

    @Test func `commas and quotes can belong to a name`() throws {
        #expect(try names("Example, Anna <a@example.org>; \"Sample, Bob\" <b@example.org>") == ["Example, Anna", "Sample, Bob"])
        #expect(try names("Anna \"Ann\" Example,a@example.org\nBob,b@example.org") == ["Anna Ann Example", "Bob"])
        #expect(try names("a@example.org; b@example.org", in: "a.txt") == ["a@example.org", "b@example.org"])
    }

    @Test(arguments: [
        ("Docker course\nName\nAnna", "\"Docker course\" is above it"),
        ("Name,Group\nAnna,a\n,b", "has no name and no address"),
        ("Name,Note\nAnna,\"open\nBob,", "is not closed"),
        ("Anna;a@example.org;Bob;b@example.org", "has several addresses"),
        ("Name,Group\nAnna,a\n#Bob,b", "may be a student or a comment"),
    ])
    func `an ambiguous list is refused`(text: String, reason: String) throws {
        let error = #expect(throws: LabError.self) { try names(text) }
        #expect("\(try #require(error))".contains(reason))
    }
}
