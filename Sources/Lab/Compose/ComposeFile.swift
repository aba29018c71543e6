import Foundation
import LabFile
import Yams

/// One document of a Compose file, with its anchors and variables replaced.
struct ComposeFile {
    private(set) var root = ComposeValue.null
    /// The keys with the tag `!reset` or `!override`, whose values in earlier files do not count.
    private(set) var resets: [[String]] = []
    private(set) var places: ServicePlaces = [:]
    private(set) var variables: ComposeVariables
    private let url: URL

    private init(_ node: Node, of url: URL, variables: ComposeVariables) throws {
        self.url = url
        self.variables = variables
        guard case .mapping = node else { throw LabError("\(url.path) is no Compose file: it has no \"services\"") }
        root = try value(of: node, at: [])
    }

    /// Reads the documents of a file. Later ones override earlier ones.
    ///
    /// - Throws: ``LabError`` with the line of the mistake.
    static func documents(of url: URL, variables: ComposeVariables) throws -> [ComposeFile] {
        try parse(url).map { try ComposeFile($0, of: url, variables: variables) }
    }

    /// Reads the key `name` alone, because the rest of the file can refer to it.
    static func name(in url: URL) throws -> String? { try parse(url).compactMap { $0.mapping?["name"]?.string }.last }

    /// Reads a file that belongs to a project, with line feeds as line ends.
    static func text(of url: URL) throws -> String {
        guard url.isFile else { throw LabError("there is no file \(url.path)") }
        guard FileManager.default.isReadableFile(atPath: url.path) else { throw LabError("you may not read \(url.path)") }
        return String(try TopologyReader.text(of: url).map { $0 == "\r\n" || $0 == "\r" ? "\n" : $0 })
    }

    private static func parse(_ url: URL) throws -> [Node] {
        let text = try text(of: url)
        if let problem = YAMLLimits.problem(in: text) { throw LabError("\(url.path):\(problem.line): \(problem.message)") }
        do {
            let parser = try Parser(yaml: text)
            var documents: [Node] = []
            while let node = try parser.nextRoot() { documents.append(node) }
            return documents.filter { $0.scalar?.string != "" }
        } catch {
            guard let (line, cause) = overlookedMistake(in: text) else { throw LabError("\(url.path) is not YAML", cause: error) }
            throw LabError("\(url.path):\(line): \(cause)")
        }
    }

    /// Finds a mistake that copying makes, and that the parser's message does not name. Docker refuses these, too.
    private static func overlookedMistake(in text: String) -> (line: Int, cause: String)? {
        for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            let indentation = line.prefix { $0.isWhitespace || $0 == "-" }
            if line.hasPrefix("```") { return (index + 1, "this line is a code fence of Markdown: remove it") }
            if indentation.contains("\t") {
                return (index + 1, "there is a tab in the indentation of this line: replace it by spaces")
            }
            if indentation.contains("\u{A0}") || line.contains(":\u{A0}") {
                return (index + 1, "there is a no-break space in this line: replace it by an ordinary space")
            }
        }
        return nil
    }

    private mutating func value(of node: Node, at path: [String]) throws -> ComposeValue {
        switch node {
        case .scalar(let scalar): try value(of: scalar)
        case .sequence(let items):
            .list(try items.filter { $0.tag.description != "!reset" }.map { try value(of: $0, at: path + ["*"]) })
        case .mapping(let pairs): .mapping(try values(of: pairs, at: path))
        case .alias: .null
        }
    }

    private mutating func values(of pairs: Node.Mapping, at path: [String]) throws -> [String: ComposeValue] {
        var values: [String: ComposeValue] = [:]
        for (key, node) in pairs where key.string == "<<" {
            for part in node.sequence.map(Array.init) ?? [node] {
                values.merge(try value(of: part, at: path).dictionary) { first, _ in first }
            }
        }
        for (keyNode, node) in pairs {
            guard let key = keyNode.string, key != "<<" else { continue }
            if path.first == "services", let line = keyNode.mark?.line {
                let keys = path.dropFirst() + [key]
                places[keys[keys.startIndex], default: [:]][Array(keys.dropFirst())] = ComposePlace(file: url, line: line)
            }
            let tag = node.tag.description
            if tag == "!reset" || tag == "!override" { resets.append(path + [key]) }
            values[key] = tag == "!reset" ? nil : try value(of: node, at: path + [key])
        }
        return values
    }

    private mutating func value(of scalar: Node.Scalar) throws -> ComposeValue {
        let text = scalar.string
        // YAML 1.2, as in Compose: `no` and `22:22` are texts.
        if scalar.style == .plain {
            if ["", "~", "null", "Null", "NULL"].contains(text) { return .null }
            if Bool(text.lowercased()) != nil || Double(text) != nil || text.hasPrefix("0o") { return .literal(text) }
        }
        do { return .text(try variables.replaced(in: text)) } catch {
            throw LabError("\(url.path):\(scalar.mark?.line ?? 1)", cause: error)
        }
    }
}
