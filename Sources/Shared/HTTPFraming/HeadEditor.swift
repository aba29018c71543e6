import NIOCore

/// Edits a message head and leaves the rest byte for byte.
package enum HeadEditor {
    /// Replaces the path and query of a request.
    package static func replacingTarget(of head: ByteBuffer, with target: String) -> ByteBuffer {
        let view = head.readableBytesView
        guard let start = view.firstIndex(of: UInt8(ascii: " ")),
            let end = view[(start + 1)...].firstIndex(of: UInt8(ascii: " "))
        else { return head }
        var result = ByteBuffer()
        result.writeBytes(view[...start])
        result.writeString(target)
        result.writeBytes(view[end...])
        return result
    }

    /// - Parameter names: Field names in lower case.
    package static func dropping(_ names: Set<String>, from head: ByteBuffer) -> ByteBuffer {
        var result = ByteBuffer()
        for (index, line) in head.readableBytesView.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            .enumerated()
        {
            let field = String(decoding: line.prefix { $0 != UInt8(ascii: ":") }, as: UTF8.self).lowercased()
            if index > 0, names.contains(field) { continue }
            if index > 0 { result.writeInteger(UInt8(ascii: "\n")) }
            result.writeBytes(line)
        }
        return result
    }

    package static func set(_ name: String, to value: String, in head: ByteBuffer) -> ByteBuffer {
        let wanted = name.lowercased()
        var result = ByteBuffer()
        var isFirst = true
        for line in head.readableBytesView.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) {
            let isEnd = line.isEmpty || line.elementsEqual([UInt8(ascii: "\r")])
            let field = String(decoding: line.prefix { $0 != UInt8(ascii: ":") }, as: UTF8.self).lowercased()
            if !isFirst, field == wanted { continue }
            if isEnd {
                result.writeString("\(name): \(value)\r\n\r\n")
                return result
            }
            result.writeBytes(line)
            result.writeInteger(UInt8(ascii: "\n"))
            isFirst = false
        }
        return head
    }
}
