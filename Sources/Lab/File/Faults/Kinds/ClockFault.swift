/// Sets the clock to a wrong time.
struct ClockFault: LastingFault {
    static let help = (usage: "<machine> ... --ahead|--behind <time>", summary: "sets a wrong time")
    static let settings: [Fault.Setting] = [.ahead, .behind]
    static let script = PackageResources.clock_sh
    static let parts: [MachinePart] = [
        .plan("clock") { _ in "" },
        .state("clock") { state in
            let offset = state.faults(ClockFault.self).reduce(0) { $0 + $1.clockOffset }
            return offset == 0 ? "" : "\(offset)"
        },
    ]

    /// Seconds between the right time and that of the clock.
    let clockOffset: Int

    init(_ values: Fault.Values) throws(Fault.Mistake) {
        try values.exclude(.ahead, .behind)
        let form = "a time such as 5m or 90d"
        clockOffset = try (values.read(.ahead, form, Self.seconds) ?? 0) - (values.read(.behind, form, Self.seconds) ?? 0)
        guard clockOffset != 0 else { throw Fault.Mistake(reason: "needs \"ahead\" or \"behind\"") }
    }

    /// Reads a time, also in days.
    private static func seconds(_ text: String) -> Int? {
        let days = text.hasSuffix("d") ? Int(text.dropLast()).flatMap { (1...3650).contains($0) ? $0 : nil } : nil
        let seconds = days.map { $0 * 86400 } ?? Duration(lab: text).map { Int($0.components.seconds) }
        return seconds.flatMap { $0 > 0 ? $0 : nil }
    }

    var values: [(Fault.Setting, String?)] {
        [(clockOffset < 0 ? .behind : .ahead, Duration.seconds(abs(clockOffset)).settingText)]
    }
    var conflictWithContainers: String? { "containers share this computer's clock" }
    func needs(isNamed: Bool) -> [String] { ["clock"] }
}

extension Fault.Setting {
    static let ahead = Self("ahead", "time", "Sets the clock ahead: 5m, 90d.")
    static let behind = Self("behind", "time", "Sets the clock back.")
}
