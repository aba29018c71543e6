/// The fields of a message head, in order. Names are case-insensitive.
package struct HeaderFields: Equatable {
    package private(set) var fields: [(name: String, value: String)] = []

    package static func == (left: HeaderFields, right: HeaderFields) -> Bool {
        left.fields.elementsEqual(right.fields) { $0.name == $1.name && $0.value == $1.value }
    }

    package mutating func append(_ name: String, _ value: String) { fields.append((name, value)) }

    /// Returns the first value of a field.
    package subscript(_ name: String) -> String? {
        let name = name.lowercased()
        return fields.first { $0.name.lowercased() == name }?.value
    }

    package func values(_ name: String) -> [String] {
        let name = name.lowercased()
        return fields.lazy.filter { $0.name.lowercased() == name }.map(\.value)
    }

    /// Returns the members of a comma-separated list, in lower case.
    package func tokens(_ name: String) -> [String] {
        values(name).flatMap { $0.split(separator: ",") }.map { Self.trimmed($0[...]).lowercased() }.filter { !$0.isEmpty }
    }

    package static func trimmed(_ text: Substring) -> Substring {
        var text = text
        while let first = text.first, first == " " || first == "\t" { text.removeFirst() }
        while let last = text.last, last == " " || last == "\t" { text.removeLast() }
        return text
    }
}
