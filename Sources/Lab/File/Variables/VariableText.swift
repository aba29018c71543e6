import Foundation
import Processes

/// A text with references `${name}`. All other uses of `$` are left to the shell: `$(…)`, `$i`, `${x:-y}`, `${#x}`, `$$`.
/// `$${name}` escapes a reference.
package struct VariableText {
    enum Part: Equatable {
        case literal(String)
        case reference(String)
    }

    let parts: [Part]

    package init(_ text: String) {
        var parts: [Part] = []
        var literal = ""
        var rest = Substring(text)
        while let dollar = rest.firstIndex(of: "$") {
            literal += rest[..<dollar]
            rest = rest[dollar...]
            if rest.hasPrefix("$${") {
                literal += "${"
                rest = rest.dropFirst(3)
            } else if let name = Self.reference(at: rest) {
                if !literal.isEmpty { parts.append(.literal(literal)) }
                literal = ""
                parts.append(.reference(String(name)))
                rest = rest.dropFirst(name.count + 3)
            } else {
                literal += "$"
                rest = rest.dropFirst()
            }
        }
        literal += rest
        if !literal.isEmpty { parts.append(.literal(literal)) }
        self.parts = parts
    }

    /// Escapes a text, so that it contains no references.
    package static func escaped(_ text: String) -> String { text.replacing("${", with: "$${") }

    package var references: [String] {
        parts.compactMap { part in
            if case .reference(let name) = part { name } else { nil }
        }
    }

    /// Replaces each reference by the result of `value`.
    package func filled(_ value: (String) throws -> String) rethrows -> String {
        try parts.map { part in
            switch part {
            case .literal(let text): text
            case .reference(let name): try value(name)
            }
        }.joined()
    }

    /// Fills in a shell command. Constants become part of the command; all other values remain data (``ShellData``).
    ///
    /// Values of letters, digits and a few harmless characters are inserted, so that they reach any place in the command.
    package func command(isConstant: (String) -> Bool, _ value: (String) throws -> String) rethrows -> String {
        var values: [String: String] = [:]
        let command = try filled { name in
            let text = try value(name).replacing("\0", with: "")
            if isConstant(name) || ShellWord.quote(text) == text { return text }
            let variable = ShellData.variable(for: name)
            values[variable] = text
            return "${\(variable)}"
        }
        return values.isEmpty ? command : ShellData(values: values).inserted(into: command)
    }

    /// Returns the name in a leading `${name}`, or nil. Only names of machines may contain hyphens, because `${x-y}` is shell
    /// syntax.
    private static func reference(at text: Substring) -> Substring? {
        guard text.hasPrefix("${"), let end = text.firstIndex(of: "}") else { return nil }
        let name = text[text.index(text.startIndex, offsetBy: 2)..<end]
        return isName(name) ? name : nil
    }

    private static func isName(_ name: Substring) -> Bool {
        guard let first = name.unicodeScalars.first, first == "_" || isLetter(first) else { return false }
        let dotted = name.hasPrefix("machine.") || name.hasPrefix("lab.")
        return name.unicodeScalars.allSatisfy {
            $0 == "_" || isLetter($0) || ("0"..."9").contains($0) || (dotted && ($0 == "." || $0 == "-"))
        }
    }

    private static func isLetter(_ scalar: Unicode.Scalar) -> Bool {
        ("a"..."z").contains(scalar) || ("A"..."Z").contains(scalar)
    }
}
