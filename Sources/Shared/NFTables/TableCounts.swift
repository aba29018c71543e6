/// The number of rules and elements in a table.
struct TableCounts {
    /// By chain.
    private var rules: [String: Int] = [:]
    /// By set or map.
    private var elements: [String: Int] = [:]

    init(_ table: Table) {
        for chain in table.chains { rules[chain.name.description] = chain.rules.count }
        for namedSet in table.sets { elements[namedSet.name.description] = namedSet.elements.count }
    }

    init(_ listing: TableListing) {
        for object in listing.nftables {
            if let chain = object.chain { rules[chain.name, default: 0] += 0 }
            if let rule = object.rule { rules[rule.chain, default: 0] += 1 }
            if let namedSet = object.set ?? object.map { elements[namedSet.name] = namedSet.elem?.count ?? 0 }
        }
    }

    /// Returns true if every part of the other table exists and has at least as many entries here.
    func cover(_ other: TableCounts) -> Bool {
        other.rules.allSatisfy { rules[$0.key, default: -1] >= $0.value }
            && other.elements.allSatisfy { elements[$0.key, default: -1] >= $0.value }
    }
}

/// The output of `nft -j list table` (libnftables-json(5)), reduced to the required members.
struct TableListing: Decodable {
    /// At most one member is set.
    struct Object: Decodable {
        var chain: Chain?
        var rule: Rule?
        var set: NamedSet?
        var map: NamedSet?
    }
    struct Chain: Decodable {
        var name: String
    }
    struct Rule: Decodable {
        var chain: String
    }
    struct NamedSet: Decodable {
        var name: String
        var elem: [Element]?
    }
    /// Ignores the content.
    struct Element: Decodable {
        init(from decoder: any Decoder) {}
    }

    var nftables: [Object]
}
