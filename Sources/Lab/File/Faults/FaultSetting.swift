import Foundation

extension Fault {
    /// A detail of a fault: an option of `lab fault`, and a key in the lab file.
    public struct Setting: Sendable, Hashable {
        public let name: String
        public let valueName: String
        public let help: String

        init(_ name: String, _ valueName: String, _ help: String) {
            (self.name, self.valueName, self.help) = (name, valueName, help)
        }

        package static let time = Setting("for", "time", "The time until the fault ends, at most 1h. (default: 10m)")
        public static let from = Setting("from", "machines", "The machines at the other end, separated by commas. (default: all)")
        public static let to = Setting("to", "machines", "As --from, but only packets to these machines are dropped or delayed.")
        static let process = Setting("process", "name", "A systemd unit, such as swarmd or docker, or the name of a process.")

        public static let all: [Setting] =
            Verb.allCases.flatMap { $0.kind.settings }.reduce(into: []) { if !$0.contains($1) { $0.append($1) } } + [.time]

        /// The faults that can have this setting.
        var verbs: [Verb] { Verb.allCases.filter { self == .time ? $0.lasts : $0.kind.settings.contains(self) } }
    }

    /// A wrong or missing setting. The reason continues a sentence that begins with the setting, or with the fault.
    public struct Mistake: Error, Equatable {
        public var setting: Setting?
        public var reason: String
    }

    /// Reads settings as users write them. Each method returns nil for a setting that is not given.
    public struct Values {
        let texts: [Setting: String]

        /// - Parameter form: completes "must be".
        func read<Value>(_ setting: Setting, _ form: String, _ parse: (String) -> Value?) throws(Mistake) -> Value? {
            guard let text = texts[setting] else { return nil }
            guard let value = parse(text) else {
                throw Mistake(setting: setting, reason: "must be \(form), not \"\(text.prefix(40))\"")
            }
            return value
        }

        func time(_ setting: Setting, max: Duration, _ form: String) throws(Mistake) -> Duration? {
            try read(setting, form) { Duration(lab: $0).flatMap { $0 > .zero && $0 <= max ? $0 : nil } }
        }

        func exclude(_ one: Setting, _ other: Setting) throws(Mistake) {
            guard texts[one] == nil || texts[other] == nil else {
                throw Mistake(setting: other, reason: "excludes \"\(one.name)\"")
            }
        }

        func process() throws(Mistake) -> String? {
            let name = try read(.process, "a systemd unit or the name of a process") {
                $0.wholeMatch(of: /[A-Za-z0-9_.:@+][A-Za-z0-9_.:@+\-]{0,99}/) == nil ? nil : $0
            }
            guard let name, ["bash", "sh", "sshd", "sshd-session", "ssh", "sudo", "systemd"].contains(name) else { return name }
            throw Mistake(setting: .process, reason: "cannot be \(name), which lab needs itself to reach the machine")
        }
    }
}

extension Double {
    /// The number as in settings, with at most two decimals.
    var settingText: String { self == rounded() ? "\(Int(self))" : "\((self * 100).rounded() / 100)" }
}

extension Duration {
    /// The time as in settings, in the largest unit that fits.
    var settingText: String {
        for (unit, length) in [("d", 86400.0), ("h", 3600), ("m", 60), ("s", 1)]
        where seconds >= length && seconds.truncatingRemainder(dividingBy: length) == 0 {
            return "\(Int(seconds / length))\(unit)"
        }
        return seconds > 60 ? "\(Int(seconds))s" : "\((seconds * 1000).settingText)ms"
    }
}
