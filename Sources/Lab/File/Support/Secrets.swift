import Foundation

/// The tokens and passwords among some variables, which must not be written to reports or saved states.
///
/// A variable is secret if its name says so, as `DB_PASSWORD` and `CI_JOB_TOKEN` do. The password in a URL is secret in any variable.
public struct Secrets: Sendable {
    /// The names of the variables, by their values.
    private(set) var names: [String: String] = [:]
    /// The patterns that find each value in a text.
    private(set) var patterns: [String: [SecretPattern]] = [:]

    /// Shorter values would match ordinary words and numbers.
    static let shortestValue = 5
    private static let secretParts = ["TOKEN", "SECRET", "PASSWORD", "PASSWD", "PASSPHRASE", "CREDENTIAL", "APIKEY", "BEARER"]
    private static let secretEndings: Set<Substring> = ["KEY", "PASS", "PW", "PWD", "AUTH", "PAT", "JWT"]
    /// Variables with these endings say where a secret is, or how it is used.
    private static let publicEndings: Set<Substring> = ["FILE", "PATH", "DIR", "NAME", "URL", "TYPE", "METHOD", "TTL"]

    public init(among variables: [String: String] = [:]) { add(among: variables) }

    /// The secrets in this program's environment.
    public static var ofThisProcess: Secrets { Secrets(among: ProcessInfo.processInfo.environment) }

    public static func isSecret(name: String) -> Bool {
        let name = name.uppercased()
        guard name != "PWD", let ending = name.split(whereSeparator: "_-.".contains).last, !publicEndings.contains(ending) else {
            return false
        }
        return secretEndings.contains(ending) || secretParts.contains { name.contains($0) }
    }

    public mutating func add(among variables: [String: String]) {
        for (name, value) in variables.sorted(by: { $0.key < $1.key }) {
            if Self.isSecret(name: name) {
                add(value, named: name)
            } else if value.utf8.contains(UInt8(ascii: "@")), let login = value.firstMatch(of: #/:\/\/[^\/\s:@]*:([^\/\s]+)@/#) {
                add(String(login.1), named: "\(name).password")
            }
        }
    }

    /// Adds the secrets among texts of the form `NAME=VALUE`.
    public mutating func add(amongAssignments assignments: [String]) {
        for assignment in assignments {
            guard let sign = assignment.firstIndex(of: "=") else { continue }
            add(among: [String(assignment[..<sign]): String(assignment[sign...].dropFirst())])
        }
    }

    /// Adds a value that is secret whatever its name.
    public mutating func add(_ value: String, named name: String) {
        let value = value.trimmingCharacters(in: .whitespacesAndNewlines)
        guard value.count >= Self.shortestValue, names[value] == nil else { return }
        names[value] = name
        patterns[value] = SecretPattern.all(for: value)
    }

    public mutating func add(_ other: Secrets) {
        names.merge(other.names) { first, _ in first }
        patterns.merge(other.patterns) { first, _ in first }
    }

    /// Forgets the values that would be masked in names which a report has to show, such as the password `postgres` beside that image.
    public mutating func remove(containedIn publicNames: [String]) {
        let text = Array(publicNames.joined(separator: "\0").utf8)
        names = names.filter { value, _ in SecretPattern(value).ranges(in: text).isEmpty }
    }

    /// The secrets that cannot be mistaken for words or numbers. They are safe to mask in the program's own sentences.
    public var distinctive: Secrets {
        var secrets = self
        secrets.names = names.filter { value, _ in !SecretPattern.isOrdinary(value) }
        return secrets
    }
}
