import Foundation
import LabFile

/// Reads `.env` and the files of `env_file`, as `docker compose` does.
package enum EnvironmentFile {
    /// Returns the variables of a folder's `.env`; none if that is missing or invalid.
    package static func variables(in folder: URL) -> [String: String] {
        (try? read(folder.appending(path: ".env"), outer: [:])) ?? [:]
    }

    /// - Parameters:
    ///   - outer: the variables to which values refer, before those of the file itself.
    ///   - isRaw: leaves quotes and dollar signs in the values.
    /// - Throws: ``LabError`` if the file is missing, or a line is invalid.
    static func read(_ file: URL, outer: [String: String], isRaw: Bool = false) throws -> [String: String] {
        var values: [String: String] = [:]
        var variables = ComposeVariables(outer)
        var rest = try ComposeFile.text(of: file)[...]
        let assignment = #/\h*(?:export\h+)?([\w.\[\]-]+)\h*(?:([=:])|(?=\n|$))/#
        while !rest.isEmpty {
            if let match = rest.prefixMatch(of: assignment) {
                let name = String(match.1)
                rest = rest[match.range.upperBound...]
                if match.2 == nil {
                    values[name] = variables.values[name]
                } else if isRaw {
                    values[name] = String(rest.prefix { $0 != "\n" })
                } else {
                    do { values[name] = try readValue(&rest, &variables) } catch {
                        throw LabError("\(file.path): \(name)", cause: error)
                    }
                }
                variables.values[name] = outer[name] ?? values[name]
            } else if case let line = String(rest.prefix { $0 != "\n" }).trimmed, !line.isEmpty, !line.hasPrefix("#") {
                // The value may be secret.
                let name = String(line.prefix { $0 != "=" }).quoted(limit: 40)
                throw LabError("\(file.path): \(name) is no name of a variable: write NAME=value, or begin a comment with #")
            }
            rest = rest.drop { $0 != "\n" }.dropFirst()
        }
        return values
    }

    /// Returns the value at the start of a text, and advances to its last line.
    private static func readValue(_ rest: inout Substring, _ variables: inout ComposeVariables) throws -> String {
        guard let quote = rest.first(where: { $0 != " " && $0 != "\t" }), quote == "\"" || quote == "'" else {
            // As with Compose, a comment needs a value before it.
            let line = rest.prefix { $0 != "\n" }.drop(while: \.isWhitespace)
            return try variables.replaced(in: String(line[..<(line.firstRange(of: " #")?.lowerBound ?? line.endIndex)]).trimmed)
        }
        rest = rest.drop { $0 != quote }.dropFirst()
        let escapes: [Character: String] =
            quote == "'" ? ["'": "'"] : ["\"": "\"", "\\": "\\", "$": "$$", "n": "\n", "r": "\r", "t": "\t"]
        var value = ""
        while let character = rest.popFirst() {
            if character == quote { return quote == "'" ? value : try variables.replaced(in: value) }
            if character == "\\", let next = rest.popFirst() {
                value += escapes[next] ?? "\\\(next)"
            } else {
                value.append(character)
            }
        }
        throw LabError("the closing \(quote) is missing")
    }
}
