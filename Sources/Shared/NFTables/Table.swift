/// An nftables table with its sets, maps and chains.
///
/// Equal tables produce equal scripts, independent of the order of elements.
public struct Table: Sendable, Equatable {
    public var family: FilterText
    public var name: FilterText
    public var sets: [NamedSet] = []
    public var chains: [Chain] = []

    public init(family: FilterText = "inet", name: FilterText) {
        self.family = family
        self.name = name
    }

    public var isEmpty: Bool { sets.isEmpty && chains.isEmpty }

    /// A script that replaces the table, or removes it if this one is empty.
    ///
    /// It first creates the table, because `nft` cannot delete a missing one.
    public var script: String { removal + block(sets.map(\.text) + chains.map(\.text)) }

    private var removal: String { "table \(family) \(name)\ndelete table \(family) \(name)\n" }

    func block(_ parts: [String]) -> String {
        parts.isEmpty ? "" : "table \(family) \(name) {\n" + parts.joined(separator: "\n") + "}\n"
    }
}

/// A named set or map.
public struct NamedSet: Sendable, Equatable {
    public var name: FilterText
    /// The type of keys, and of a map's values: `ipv4_addr`, `ipv4_addr : verdict`.
    public var type: FilterText
    /// True if keys are ranges or prefixes.
    public var isInterval: Bool
    /// True if rules add and delete its elements.
    public var isDynamic = false
    /// In any order, for example `10.0.1.5` or `10.0.1.5 : goto web`.
    public var elements: Set<FilterText>

    public init(_ name: FilterText, type: FilterText, isInterval: Bool = false, elements: some Sequence<FilterText>) {
        self.name = name
        self.type = type
        self.isInterval = isInterval
        self.elements = Set(elements)
    }

    private var isMap: Bool { type.description.contains(":") }

    /// Returns the key of an element.
    func key(_ element: FilterText) -> String {
        isMap ? String(element.description.split(separator: " : ")[0]) : element.description
    }

    var text: String {
        var lines = ["\(isMap ? "map" : "set") \(name) {", "    type \(type)"]
        if isInterval { lines.append("    flags interval") }
        // Deleted elements slow the set down until the kernel collects them.
        if isDynamic { lines.append("    flags dynamic, timeout; gc-interval 100ms; size 65535") }
        if !elements.isEmpty {
            lines.append("    elements = {")
            lines += elements.sorted().map { "        \($0)," }
            lines.append("    }")
        }
        return (lines + ["}"]).map { "    \($0)\n" }.joined()
    }
}

public struct Chain: Sendable, Equatable {
    public var name: FilterText
    /// The hook of a base chain, such as `nat hook prerouting priority dstnat - 1`. The policy is always to accept.
    public var hook: FilterText?
    public var comment: String?
    public var rules: [FilterText]

    public init(_ name: FilterText, hook: FilterText? = nil, comment: String? = nil, rules: [FilterText]) {
        self.name = name
        self.hook = hook
        self.comment = comment
        self.rules = rules
    }

    var text: String {
        var lines = ["chain \(name) {"]
        if let comment { lines.append("    comment \"\(Self.quotable(comment))\"") }
        if let hook { lines.append("    type \(hook); policy accept;") }
        lines += rules.map { "    \($0)" }
        return (lines + ["}"]).map { "    \($0)\n" }.joined()
    }

    /// nft strings have no escapes and a limited length.
    private static func quotable(_ text: String) -> String {
        let harmless = text.unicodeScalars.filter { $0.isASCII && $0.value >= 32 && $0 != "\"" && $0 != "\\" }
        return String(String.UnicodeScalarView(harmless.prefix(120)))
    }
}

extension Table {
    /// Returns a script that turns an earlier table into this one and leaves equal parts alone. This is faster with many
    /// services, and keeps the state of unchanged load balancers.
    ///
    /// Returns nil if the tables differ in more than elements, rules and regular chains. Interval sets are also excluded, because
    /// the kernel merges adjacent ranges.
    func changes(from earlier: Table) -> String? {
        guard outline == earlier.outline else { return nil }
        let before = earlier.chainsByName
        let after = chainsByName
        let changed = chains.filter { before[$0.name] != nil && before[$0.name] != $0 }
        guard changed.allSatisfy({ before[$0.name]?.comment == $0.comment }) else { return nil }
        let removed = earlier.chains.filter { after[$0.name] == nil }
        let added = chains.filter { before[$0.name] == nil }

        let sets = zip(earlier.sets, sets)
        // Remove references before their targets; add targets before references.
        var script = sets.map { command("delete", $0, $0.elements.subtracting($1.elements).map($0.key)) }.joined()
        script += (changed + removed).map { "flush chain \(family) \(name) \($0.name)\n" }.joined()
        script += removed.map { "delete chain \(family) \(name) \($0.name)\n" }.joined()
        script += block(added.map(\.text) + changed.map { Chain($0.name, rules: $0.rules).text })
        script += sets.map { command("add", $1, $1.elements.subtracting($0.elements).map(\.description)) }.joined()
        return script
    }

    private func command(_ verb: String, _ namedSet: NamedSet, _ elements: some Collection<String>) -> String {
        elements.isEmpty
            ? "" : "\(verb) element \(family) \(name) \(namedSet.name) { \(elements.sorted().joined(separator: ", ")) }\n"
    }

    /// The parts that cannot be changed in place.
    private var outline: Table {
        var outline = self
        for index in sets.indices where !sets[index].isInterval { outline.sets[index].elements = [] }
        outline.chains = chains.filter { $0.hook != nil }.map { Chain($0.name, hook: $0.hook, comment: $0.comment, rules: []) }
        return outline
    }

    private var chainsByName: [FilterText: Chain] { Dictionary(chains.map { ($0.name, $0) }) { first, _ in first } }
}
