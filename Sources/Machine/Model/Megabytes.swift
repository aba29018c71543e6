extension Int {
    /// Parses a size in MB of 2²⁰ bytes: a plain number, or one with a unit such as `M`, `GB` or `TiB`.
    public init?(megabytes text: String) {
        guard let match = text.lowercased().wholeMatch(of: #/([0-9]{1,10}) *(?:([mgt])(?:i?b)?)?/#), let number = Int(match.1)
        else {
            return nil
        }
        self = number << ["g": 10, "t": 20][match.2 ?? "", default: 0]
    }
}
