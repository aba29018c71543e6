import Foundation
import MachineModel

/// The students of a class whose labs are on one host. The trainer's computer writes this file, and `lab class serve` on the host brings up
/// what it asks for, and removes what it no longer names.
public struct ClassRoster: Codable, Sendable, Equatable {
    public struct Student: Codable, Sendable, Equatable {
        /// Unique in the class, starting at 1. It ends the name of the student's instance: `swarm-07`.
        public var number: Int
        /// For the trainer; empty if unknown.
        public var name: String
        /// Opens the student's page. Short enough to be typed.
        public var key: String
        /// The finished steps at which a new lab begins, because the student had reached them on another host.
        public var finishedSteps: Int
        /// The results that belong to those steps.
        public var record: ExamRecord?

        public init(number: Int, name: String = "", key: String, finishedSteps: Int = 0, record: ExamRecord? = nil) {
            self.number = number
            self.name = name
            self.key = key
            self.finishedSteps = finishedSteps
            self.record = record
        }
    }

    /// The name of the class.
    public var name: String
    /// The path of the lab file on this host.
    public var lab: String
    /// Its sections take the place of the lab.
    public var exam: Exam?
    public var students: [Student]
    /// Opens the trainer's page, and those of all students.
    public var trainerKey: String
    public var isLight: Bool
    /// The exceptions from the labs' closed networks.
    public var allowed: [Allowance]?
    /// The language of the lesson, such as `fr`, until a student chooses another one.
    public var language: String
    /// The address and port at which students find their pages, with TLS.
    public var address: String
    public var port: Int
    /// The name or address that students type; nil for the first address of this host.
    public var publicName: String?
    /// PEM files on this host; nil for a certificate of the store's authority.
    public var certificate: String?
    public var certificateKey: String?
    /// Addresses of the pages of students on other hosts, by SHA-256 of their keys in hexadecimal digits.
    public var elsewhere: [String: String]

    public init(
        name: String, lab: String, students: [Student], trainerKey: String, isLight: Bool, language: String = "en",
        address: String = "0.0.0.0", publicName: String? = nil, port: Int = 8443, certificate: String? = nil,
        certificateKey: String? = nil,
        elsewhere: [String: String] = [:]
    ) {
        self.name = name
        self.lab = lab
        self.students = students
        self.trainerKey = trainerKey
        self.isLight = isLight
        self.language = language
        self.address = address
        self.publicName = publicName
        self.port = port
        self.certificate = certificate
        self.certificateKey = certificateKey
        self.elsewhere = elsewhere
    }

    /// The seed of a student's puzzle. Neighbours get different ones, and each class others.
    public func seed(of instance: String) -> Int {
        let number = students.first { self.instance(of: $0) == instance }?.number ?? 0
        return (Int(ClassKey.digest(trainerKey).prefix(3), radix: 16) ?? 0) + number
    }

    /// The instance with the lab of a student.
    public func instance(of student: Student) -> String {
        "\(name)-\(student.number < 10 ? "0" : "")\(student.number)"
    }
}
