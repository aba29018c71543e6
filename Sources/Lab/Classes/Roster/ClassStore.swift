import Foundation
import LabFile

/// The files of the classes on this host, in `<store>/classes/NAME`.
public struct ClassStore: Sendable {
    public let folder: URL

    /// - Parameter root: the machine store, by default `~/.docker/machine`.
    public init(root: URL, name: String) { folder = root.appending(path: "classes").appending(path: name) }

    public var rosterFile: URL { folder.appending(path: "roster.json") }
    public var statusFile: URL { folder.appending(path: "status.json") }
    /// Messages of `lab class serve`.
    public var logFile: URL { folder.appending(path: "log") }

    /// Returns nil if there is no such class.
    public func roster() throws -> ClassRoster? { try read(ClassRoster.self, from: rosterFile) }

    /// Returns nil before the host has reported anything.
    public func status() throws -> ClassStatus? { try read(ClassStatus.self, from: statusFile) }

    /// Returns the ID under which the trainer has last asked for a check of all exercises.
    public func checkRequest() -> String? { try? String(contentsOf: folder.appending(path: "check"), encoding: .utf8) }

    public func save(_ roster: ClassRoster) throws { try write(roster, to: rosterFile) }

    public func save(_ status: ClassStatus) throws { try write(status, to: statusFile) }

    /// Returns a student's results in an exam; nil before the first.
    public func record(of student: Int) throws -> ExamRecord? { try read(ExamRecord.self, from: recordFile(student)) }

    public func save(_ record: ExamRecord, of student: Int) throws { try write(record, to: recordFile(student)) }

    private func recordFile(_ student: Int) -> URL { folder.appending(path: "record-\(student).json") }

    private func read<Value: Decodable>(_ type: Value.Type, from file: URL) throws -> Value? {
        guard FileManager.default.fileExists(atPath: file.path) else { return nil }
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        do { return try decoder.decode(type, from: Data(contentsOf: file)) } catch {
            throw LabError("cannot read \(file.path)", cause: error)
        }
    }

    /// Replaces the file atomically. It contains keys, so only its owner can read it.
    private func write(_ value: some Encodable, to file: URL) throws {
        try FileManager.default.createDirectory(
            at: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        let encoder = JSONEncoder()
        encoder.dateEncodingStrategy = .iso8601
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        try encoder.encode(value).write(to: file, options: .atomic)
    }
}
