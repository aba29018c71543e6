import LabFile

/// A label that the user has stated for a node, such as `manager-2:db=true`.
package struct NodeLabel: Sendable, Equatable {
    let node: String
    let key: String
    let value: String

    package init(_ text: String) throws {
        guard let match = text.wholeMatch(of: #/\s*([\w.-]+)\s*:\s*(?:node\.labels\.)?([\w.\/-]+)\s*==?\s*(.*?)\s*/#) else {
            throw LabError("\(text.quoted()) is no label of a node: write NODE:KEY=VALUE, such as worker-1:db=true")
        }
        node = match.1.lowercased()
        key = String(match.2)
        value = String(match.3)
    }
}
