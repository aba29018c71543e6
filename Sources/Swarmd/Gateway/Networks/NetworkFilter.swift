import DockerAPI

/// The filters of `GET /networks`, applied to the swarm's networks. The engine gets the same request and rejects invalid filters.
struct NetworkFilter {
    private let filters: Filters

    init(_ filters: Filters) { self.filters = filters }

    /// True if the filter depends on the services in a network.
    var needsUsers: Bool { !filters["dangling"].isEmpty }

    /// True if `includesAsDocker` can differ from `includes`.
    var dependsOnNode: Bool { needsUsers || !filters["name"].isEmpty }

    func includes(_ network: NetworkResource) -> Bool {
        matches("name", network.name) && matches("id", network.id)
            && filters.matchesExactly("driver", network.driver)
            && filters.matchesExactly("scope", network.scope)
            && filters.matchesLabelsExactly("label", network.labels ?? [:])
            // Built-in networks belong to the engine.
            && filters.matchesExactly("type", "custom")
            && matchesDangling(network)
    }

    /// Applies the filters as a manager of Docker does. It joins two lists: that of the swarm, which compares whole names and knows
    /// no users, and that of its engine, which has only the networks on this node.
    func includesAsDocker(_ network: NetworkResource, isOnNode: Bool) -> Bool {
        let wantsUsers = needsUsers && !wantsDangling
        let hasName = filters.matchesExactly("name", network.name)
        var rest = filters
        _ = rest.remove("dangling")
        let isListed = hasName && !wantsUsers || isOnNode && !wantsDangling
        return isListed && NetworkFilter(rest).includes(network)
    }

    private var wantsDangling: Bool { filters["dangling"].first.map(["1", "true", "True", "TRUE", "t", "T"].contains) == true }

    private func matchesDangling(_ network: NetworkResource) -> Bool {
        !needsUsers || (network.services?.isEmpty ?? true) == wantsDangling
    }

    /// Matches a part of the text. Like in the engine, `^` and `$` anchor it.
    private func matches(_ name: String, _ text: String) -> Bool {
        let wanted = filters[name]
        return wanted.isEmpty
            || wanted.contains { wanted in
                var part = wanted[...]
                let (isStart, isEnd) = (part.hasPrefix("^"), part.hasSuffix("$"))
                if isStart { part = part.dropFirst() }
                if isEnd { part = part.dropLast() }
                return switch (isStart, isEnd) {
                case (true, true): text == part
                case (true, false): text.hasPrefix(part)
                case (false, true): text.hasSuffix(part)
                case (false, false): text.contains(part)
                }
            }
    }
}

/// The filters of `POST /networks/prune`, applied to the swarm's networks.
struct NetworkPruneFilter {
    private let filters: Filters
    private let before: Timestamp?

    /// - Throws: Status 400 for an invalid time.
    init(_ filters: Filters, now: Timestamp) throws(APIError) {
        self.filters = filters
        before = try filters["until"].first.map { text throws(APIError) in
            guard let time = Self.time(text, now: now) else {
                throw APIError(400, "invalid filter 'until=\(text)': expected a time, or a duration such as 24h")
            }
            return time
        }
    }

    func includes(_ network: NetworkResource) -> Bool {
        let labels = network.labels ?? [:]
        return filters.matchesLabelsExactly("label", labels)
            && (filters["label!"].isEmpty || !filters.matchesLabelsExactly("label!", labels))
            && before.map { network.created ?? $0 < $0 } ?? true
    }

    /// Parses seconds since 1970, an RFC 3339 time, or an age such as `1h30m`.
    private static func time(_ text: String, now: Timestamp) -> Timestamp? {
        if let seconds = Int64(text) {
            return Timestamp(nanoseconds: seconds.multipliedReportingOverflow(by: 1_000_000_000).partialValue)
        }
        if let time = Timestamp(text) { return time }
        let units: [String: Double] = ["h": 3600e9, "m": 60e9, "s": 1e9, "ms": 1e6, "us": 1e3, "ns": 1]
        var rest = text[...]
        var sum = 0.0
        while !rest.isEmpty {
            let number = rest.prefix { $0.isNumber || $0 == "." }
            rest = rest.dropFirst(number.count)
            let unit = rest.prefix { $0.isLetter }
            rest = rest.dropFirst(unit.count)
            guard let value = Double(number), let factor = units[String(unit)] else { return nil }
            sum += value * factor
        }
        guard !text.isEmpty, sum < 1e18 else { return nil }
        return Timestamp(nanoseconds: now.nanoseconds - Int64(sum))
    }
}
