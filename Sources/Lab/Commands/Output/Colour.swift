enum Colour: String {
    case bold = "1"
    case cyan = "36"
    case green = "32"
    case red = "31"
    case yellow = "33"
    case grey = "90"

    func callAsFunction(_ text: String) -> String { Terminal.hasColour ? "\u{1B}[\(rawValue)m\(text)\u{1B}[0m" : text }
}
