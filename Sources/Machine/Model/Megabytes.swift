extension Int {
    /// Parses a size in MB of 2²⁰ bytes: a plain number, or one with a unit such as `M`, `1.5GB` or `2Gi`.
    public init?(megabytes text: String) {
        guard let match = text.lowercased().wholeMatch(of: #/([0-9]{1,10})(?:(\.[0-9]{1,6})? *([mgt])i?b?)? */#),
            let number = Double("\(match.1)\(match.2 ?? "")")
        else { return nil }
        self = Int(number * ["g": 0x1p10, "t": 0x1p20][match.3 ?? "", default: 1])
    }
}
