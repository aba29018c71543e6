/// Converts the HTML in a line of Markdown for terminals.
enum InlineHTML {
    enum Part: Equatable {
        /// Markdown without tags.
        case text(Substring)
        case lineBreak
        case details, detailsEnd
        case summary(String)
    }

    /// Other words in angle brackets are placeholders, such as `<token>`.
    private static let dropped: Set<String> = [
        "a", "blockquote", "center", "em", "font", "h1", "h2", "h3", "h4", "h5", "h6", "i", "ol", "pre", "small", "span", "sub",
        "summary",
        "sup", "table", "tbody", "td", "th", "thead", "u", "ul",
    ]

    static func parts(of line: Substring) -> [Part] {
        guard line.contains("<") || line.contains("&") else { return [.text(line)] }
        var (parts, text, rest) = ([Part](), "", line)
        func end(with part: Part?) {
            if !text.allSatisfy(\.isWhitespace) { parts.append(.text(text[...])) }
            text = ""
            if let part { parts.append(part) }
        }
        let token =
            #/`[^`]*`|&(lt|gt|amp|quot|nbsp);|<summary[^<>]*>(.{0,300}?)<\/summary>|<(\/?)([A-Za-z][A-Za-z0-9]*)(\s[^<>]*)?\/?>/#
        while let match = rest.firstMatch(of: token) {
            text += rest[..<match.range.lowerBound]
            rest = rest[match.range.upperBound...]
            if let entity = match.1 {
                text += ["lt": "<", "gt": ">", "amp": "&", "quot": "\""][entity] ?? " "
            } else if let title = match.2 {
                end(with: .summary(title.replacing(#/<[^<>]*>/#, with: "").trimmingPrefix(" ").description))
            } else {
                switch match.4?.lowercased() {
                case "details": end(with: match.3 == "/" ? .detailsEnd : .details)
                case "br", "p", "div", "hr", "li", "tr": end(with: .lineBreak)
                case "b", "strong": text += "**"
                case "code", "kbd", "tt": text += "`"
                case "img": text += match.5?.firstMatch(of: #/alt="([^"]*)"/#)?.1 ?? ""
                case let name? where dropped.contains(name): break
                default: text += match.0
                }
            }
        }
        text += rest
        end(with: nil)
        return parts
    }
}
