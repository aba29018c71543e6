import Foundation
import MachineModel

/// A failure of machines, processes, connections, disks or clocks, or its end.
public struct Fault: Sendable {
    /// The word for each kind of fault, in lab files and for `lab fault`.
    public enum Verb: String, Sendable, Codable, CaseIterable {
        case kill, stop, start, cut, block, mtu, slow, fill, clock, pause, stall, restore, heal

        public var kind: any FaultKind.Type {
            switch self {
            case .kill: KillFault.self
            case .stop: StopFault.self
            case .start: StartFault.self
            case .cut: CutFault.self
            case .block: BlockFault.self
            case .mtu: MTUFault.self
            case .slow: SlowFault.self
            case .fill: FillFault.self
            case .clock: ClockFault.self
            case .pause: PauseFault.self
            case .stall: StallFault.self
            case .restore: RestoreFault.self
            case .heal: HealFault.self
            }
        }

        /// True if the fault is in force for a time.
        public var lasts: Bool { kind is any LastingFault.Type }
    }

    public let verb: Verb
    public private(set) var kind: any FaultKind
    public var machines: [String]
    /// The machines at the other end of the affected connections; empty for all others.
    public var others: [String] = []
    /// Affects only packets from ``machines`` to ``others``.
    let isOneWay: Bool
    public private(set) var time: Duration
    /// Distinguishes the fault from others when it is healed.
    public var name: String?

    /// - Parameter settings: as users write them. The caller puts the machines of `from` and `to` into ``others``.
    public init(_ verb: Verb, _ machines: [String], _ settings: [Setting: String] = [:]) throws(Mistake) {
        if let foreign = Setting.all.first(where: { settings[$0] != nil && !$0.verbs.contains(verb) }) {
            let verbs = foreign.verbs.map { "\"\($0.rawValue)\"" }.joined(separator: " or ")
            throw Mistake(setting: foreign, reason: "belongs to \(verbs)")
        }
        let values = Values(texts: settings)
        try values.exclude(.from, .to)
        (self.verb, self.machines, isOneWay) = (verb, machines, settings[.to] != nil)
        time = try values.time(.time, max: .seconds(3600), "a time such as 30s or 5m, at most 1h") ?? .seconds(600)
        kind = try verb.kind.init(values)
    }

    /// Why containers cannot have this fault; nil if they can.
    public var conflictWithContainers: String? { kind.conflictWithContainers }

    /// Nil unless the host keeps the fault up.
    public var hold: Hold? { (kind as? any LastingFault)?.hold }

    package var cutsPower: Bool { (kind as? KillFault).map { $0.process == nil } ?? false }

    /// The kind, if it concerns packets between machines.
    private var connections: (any ConnectionFault)? {
        (kind as? any ConnectionFault).flatMap { $0.affectsConnections ? $0 : nil }
    }

    /// Returns the machines at the other end of the affected connections.
    public func ends(among all: [String]) -> [String] {
        guard let connections else { return [] }
        guard others.isEmpty else { return others }
        let rest = all.filter { !machines.contains($0) }
        return connections.sparesOwnMachines && !rest.isEmpty ? rest : all
    }

    /// True if one end of a connection is enough to keep the fault in force.
    package var isEnforcedAtEitherEnd: Bool { kind is any DroppingFault }

    /// Returns true if the fault only concerns the connections of a machine to itself.
    public func isVoid(among all: [String]) -> Bool {
        guard let connections, connections.withoutConnections == nil else { return false }
        return Set(machines + ends(among: all)).count == 1
    }

    /// Returns the fault as it remains when some machines are healed; nil if nothing remains.
    public func without(_ healed: [String], among all: [String]) -> Fault? {
        var rest = self
        rest.machines.removeAll(where: healed.contains)
        guard !rest.machines.isEmpty else { return nil }
        let ends = ends(among: all)
        guard ends.contains(where: healed.contains) else { return rest }
        rest.others = ends.filter { !healed.contains($0) }
        if !rest.others.isEmpty { return rest }
        guard let remaining = connections?.withoutConnections else { return nil }
        rest.kind = remaining
        return rest
    }

    /// The settings as users write them, except for the time.
    var options: [(setting: Setting, value: String)] {
        let ends = others.isEmpty || connections == nil ? nil : others.joined(separator: ",")
        return ([(isOneWay ? .to : .from, ends)] + kind.values).compactMap { setting, value in value.map { (setting, $0) } }
    }

    /// Returns nil if the fault needs the setting.
    func without(_ setting: Setting) -> Fault? {
        let settings = Dictionary(uniqueKeysWithValues: options.filter { $0.setting != setting })
        var rest = try? Fault(verb, machines, settings)
        rest?.time = time
        if setting != .to, setting != .from { rest?.others = others }
        return rest
    }
}

extension Fault: Equatable, CustomStringConvertible {
    public static func == (left: Fault, right: Fault) -> Bool {
        (left.machines, left.others, left.isOneWay, left.time, left.name)
            == (right.machines, right.others, right.isOneWay, right.time, right.name) && left.kind.equals(right.kind)
    }

    /// The words with which `lab fault` begins the fault.
    public var description: String {
        ([verb.rawValue] + machines + options.map { "--\($0.name) \($1)" }).joined(separator: " ")
    }
}

/// The stored form is one object with these keys and those of the kind.
extension Fault: Codable {
    private enum CodingKeys: CodingKey { case verb, machines, others, isOneWay, time, name, link, clockOffset }

    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: CodingKeys.self)
        verb = try values.decode(Verb.self, forKey: .verb)
        machines = try values.decode([String].self, forKey: .machines)
        others = try values.decode([String].self, forKey: .others)
        isOneWay = try values.decode(Bool.self, forKey: .isOneWay)
        time = try values.decode(Duration.self, forKey: .time)
        name = try values.decodeIfPresent(String.self, forKey: .name)
        kind = try verb.kind.init(from: decoder)
    }

    public func encode(to encoder: any Encoder) throws {
        var values = encoder.container(keyedBy: CodingKeys.self)
        try values.encode(verb, forKey: .verb)
        try values.encode(machines, forKey: .machines)
        try values.encode(others, forKey: .others)
        try values.encode(isOneWay, forKey: .isOneWay)
        try values.encode(time, forKey: .time)
        try values.encodeIfPresent(name, forKey: .name)
        // The format has these two in every fault. Their own kinds replace them.
        try values.encode(LinkQuality(), forKey: .link)
        try values.encode(0, forKey: .clockOffset)
        try kind.encode(to: encoder)
    }
}

/// A fault that is in force.
public struct ActiveFault: Codable, Sendable, Equatable {
    public let fault: Fault
    public let end: Date

    public init(fault: Fault, end: Date) { (self.fault, self.end) = (fault, end) }

    /// Identifies the fault in a machine's ``FaultRecord``. It stays the same when some of its machines are healed.
    package var id: Int { Int(end.timeIntervalSince1970 * 1000) }
}
