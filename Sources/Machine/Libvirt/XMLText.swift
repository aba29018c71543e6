/// Escapes text for XML documents.
public enum XMLText {
    /// Escapes everything that would end or change an element's text or a quoted attribute.
    ///
    /// Tab, line feed and carriage return become character references, so that they survive in attributes. Control characters
    /// that XML 1.0 cannot represent become U+FFFD, so that libvirt rejects the name instead of the document.
    ///
    /// - Parameter keepsApostrophes: for documents whose attributes are in double quotes.
    public static func escape(_ text: String, keepsApostrophes: Bool = false) -> String {
        var result = ""
        result.reserveCapacity(text.utf8.count)
        for scalar in text.unicodeScalars {
            switch scalar {
            case "&": result += "&amp;"
            case "<": result += "&lt;"
            case ">": result += "&gt;"
            case "\"": result += "&quot;"
            case "'" where !keepsApostrophes: result += "&apos;"
            case "\t", "\n", "\r": result += "&#\(scalar.value);"
            case _ where scalar.value < 0x20 || scalar.value == 0xFFFE || scalar.value == 0xFFFF: result += "\u{FFFD}"
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result
    }
}
