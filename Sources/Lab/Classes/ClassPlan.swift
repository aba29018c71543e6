import Foundation
import LabCore
import LabFile
import MachineModel

/// A class as its trainer planned it: who has which key, and a lab on which host. It is stored on the trainer's computer, in
/// `<store>/classes/NAME.json`.
public struct ClassPlan: Codable, Sendable, Equatable {
    public struct Student: Codable, Sendable, Equatable {
        public var number: Int
        /// Empty if unknown.
        public var name: String
        public var key: String
        /// As in ``hosts``.
        public var host: String
        /// The last known progress, with which a lab on another host begins.
        public var finishedSteps = 0
        /// The last known results in an exam.
        public var record: ExamRecord?

        public init(number: Int, name: String, key: String, host: String) {
            (self.number, self.name, self.key, self.host) = (number, name, key, host)
        }
    }

    public struct Host: Codable, Sendable, Equatable {
        /// `localhost` for the trainer's own computer.
        public var name: String
        /// The path of the lab file there.
        public var lab: String
        /// The exam with the paths there.
        public var exam: Exam?
        public var isLight: Bool
        /// The name or address at which students reach the host; nil for the first address of its own.
        public var publicName: String?
        /// The address of the students' pages; empty until the host has reported it.
        public var address = ""
        public var fingerprint = ""

        public init(name: String, lab: String, isLight: Bool) { (self.name, self.lab, self.isLight) = (name, lab, isLight) }
    }

    public var name: String
    /// The path of the lab file on the trainer's computer. In an exam, the file with the largest lab.
    public var lab: String
    public var exam: Exam?
    public var language: String
    public var port: Int
    public var trainerKey: String
    /// PEM files on each host.
    public var certificate: String?
    public var certificateKey: String?
    /// The value of `--allow`.
    public var allowed: [Allowance]?
    public var hosts: [Host] = []
    /// True while hosts remove their labs. A host that did not answer then still has some.
    public var isEnding = false
    /// In order of their numbers.
    public var students: [Student] = []

    public init(name: String, lab: String, language: String, port: Int) {
        (self.name, self.lab, self.language, self.port) = (name, lab, language, port)
        trainerKey = Self.key(length: 26)
    }

    /// Returns a random key without characters that look alike on paper.
    public static func key(length: Int = 10) -> String {
        var random = SystemRandomNumberGenerator()
        let characters = Array("abcdefghjkmnpqrstuvwxyz23456789")
        return String((0..<length).map { _ in characters[Int.random(in: 0..<characters.count, using: &random)] })
    }

    /// Returns those of `names` who have no place yet. An empty name stands for anybody.
    public func newcomers(among names: [String]) -> [String] {
        if isNamed(by: names) { return Array(names.dropFirst(students.count)) }
        var unclaimed = students.map { Self.identity(of: $0.name) }
        let named = names.filter { name in
            guard !name.isEmpty else { return false }
            guard let index = unclaimed.firstIndex(of: Self.identity(of: name)) else { return true }
            unclaimed.remove(at: index)
            return false
        }
        return named + Array(repeating: "", count: max(names.count(where: \.isEmpty) - unclaimed.count, 0))
    }

    /// Returns true if a list names all places of a class that only has numbers.
    private func isNamed(by names: [String]) -> Bool { students.allSatisfy(\.name.isEmpty) && names.count >= students.count }

    /// Lists differ in letter case, spaces, and the order of a name's parts.
    private static func identity(of name: String) -> [String] {
        name.lowercased().split { $0.isWhitespace || $0 == "," }.map(String.init).sorted()
    }

    /// Adds students until all of `names` are there. Those who are there keep their keys and labs, whatever their place in the list.
    ///
    /// - Parameter host: chooses the host of a new student.
    public mutating func add(_ names: [String], host: (ClassPlan) throws -> String) rethrows {
        let new = newcomers(among: names)
        if isNamed(by: names) {
            for index in students.indices { students[index].name = names[index] }
        }
        for name in new {
            students.append(Student(number: (students.last?.number ?? 0) + 1, name: name, key: Self.key(), host: try host(self)))
        }
    }

    /// The instructions for a host.
    public func roster(of host: Host) -> ClassRoster {
        let (own, others) = (students.filter { $0.host == host.name }, students.filter { $0.host != host.name })
        let addresses = Dictionary(hosts.filter { !$0.address.isEmpty }.map { ($0.name, $0.address) }) { first, _ in first }
        var roster = ClassRoster(
            name: name, lab: host.lab,
            students: own.map {
                .init(number: $0.number, name: $0.name, key: $0.key, finishedSteps: $0.finishedSteps, record: $0.record)
            },
            trainerKey: trainerKey, isLight: host.isLight, language: language, publicName: host.publicName, port: port,
            certificate: certificate, certificateKey: certificateKey,
            elsewhere: Dictionary(
                others.compactMap { student in
                    addresses[student.host].map { (ClassKey.digest(student.key), $0) }
                }
            ) { first, _ in first })
        roster.exam = host.exam
        roster.allowed = allowed
        return roster
    }
}

/// The classes that were planned on this computer.
public struct ClassPlans: Sendable {
    private let folder: URL

    /// - Parameter root: the machine store, by default `~/.docker/machine`.
    public init(root: URL) { folder = root.appending(path: "classes") }

    /// In alphabetical order.
    public var names: [String] {
        ((try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []).filter { $0.hasSuffix(".json") }
            .map { String($0.dropLast(5)) }.sorted()
    }

    /// - Parameter name: nil for the only class.
    public func find(_ name: String?) throws -> ClassPlan {
        let names = names
        guard let name = name ?? (names.count == 1 ? names[0] : nil) else {
            throw LabError(
                names.isEmpty
                    ? "there is no class; begin one with: lab class up FILE --students 12"
                    : "name one of the classes: \(names.joined(separator: ", "))")
        }
        guard let plan = try load(name) else {
            throw LabError(
                "there is no class \"\(name)\"" + (names.isEmpty ? "" : "; there are: \(names.joined(separator: ", "))"))
        }
        return plan
    }

    public func load(_ name: String) throws -> ClassPlan? {
        guard Names.isLab(name), FileManager.default.fileExists(atPath: file(name).path) else { return nil }
        do { return try JSONDecoder().decode(ClassPlan.self, from: Data(contentsOf: file(name))) } catch {
            throw LabError("cannot read \(file(name).path)", cause: error)
        }
    }

    /// Replaces the file atomically. It contains keys, so only its owner can read it.
    public func save(_ plan: ClassPlan) throws {
        try createFolder()
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        try encoder.encode(plan).write(to: file(plan.name), options: .atomic)
    }

    public func remove(_ name: String) throws {
        try? FileManager.default.removeItem(at: sheet(name))
        try FileManager.default.removeItem(at: file(name))
    }

    /// Waits until no other command changes a plan.
    func lock(_ name: String) async throws -> LabLock {
        try createFolder()
        return try await LabLock.waiting(
            limit: .seconds(600), for: { try LabLock(folder.appending(path: ".\(name).lock"), lab: name) })
    }

    private func createFolder() throws {
        try FileManager.default.createDirectory(
            at: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    }

    /// The sheet with the students' keys.
    public func sheet(_ name: String) -> URL { folder.appending(path: "\(name).html") }

    private func file(_ name: String) -> URL { folder.appending(path: "\(name).json") }
}
