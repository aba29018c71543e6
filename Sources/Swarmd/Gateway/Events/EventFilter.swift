import DockerAPI
import DockerAPIServer

/// The filters of `GET /events`, applied to the swarm's events with the engine's rules.
struct EventFilter {
    private var filters = Filters()
    /// Nil for new events only.
    private(set) var since: Timestamp?
    private(set) var until: Timestamp?

    /// - Throws: Status 400, like the engine.
    init(_ target: RequestTarget) throws(APIError) {
        filters = try Filters(target.value("filters"))
        since = try target.time("since")
        until = try target.time("until")
    }

    func includes(_ event: SwarmEvent) -> Bool {
        if let since, event.time < since { return false }
        if let until, until < event.time { return false }
        guard filters.matchesExactly("scope", "swarm"), filters.matchesExactly("type", event.kind) else { return false }
        guard filters.matchesExactly("event", event.action), filters.matchesLabelsExactly("label", event.attributes) else {
            return false
        }
        // Like the engine, filter by ID or name across all kinds of objects.
        return Self.kinds.allSatisfy {
            filters.matchesPrefix($0, of: event.id) || filters.matchesPrefix($0, of: event.attributes["name"] ?? "")
        }
    }

    /// True if the gateway has to filter the engine's events, because the engine has other IDs for swarm networks.
    var namesNetworks: Bool { !filters["network"].isEmpty }

    /// Returns the request for the engine; nil if it stays as it is.
    func engineTarget(_ target: RequestTarget) throws -> String? {
        guard namesNetworks else { return nil }
        var (target, filters) = (target, filters)
        _ = filters.remove("network")
        target.query["filters"] = [try filters.text]
        return target.text
    }

    /// Applies the filter that `engineTarget` has removed.
    func includes(engineEvent event: JSONValue) -> Bool {
        [event["Actor"]?["ID"], event["Actor"]?["Attributes"]?["name"]].contains {
            filters.matchesPrefix("network", of: $0?.string ?? "")
        }
    }

    private static let kinds = [
        "container", "daemon", "image", "network", "node", "plugin", "service", "secret", "config", "volume",
    ]

}

extension RequestTarget {
    /// Decodes seconds since 1970 with up to nine decimals.
    func time(_ name: String) throws(APIError) -> Timestamp? {
        let text = value(name)
        guard !text.isEmpty else { return nil }
        let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
        // A timestamp ends in the year 2262, and people write later ones for "never".
        let limit = Int64.max / 1_000_000_000 - 1
        guard let seconds = Int64(parts[0]).map({ min(max($0, -limit), limit) }) else {
            throw APIError(400, "strconv.ParseInt: parsing \"\(parts[0])\": invalid syntax")
        }
        var fraction: Int64 = 0
        if parts.count > 1 {
            let digits = parts[1].prefix(9)
            guard digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }) else {
                throw APIError(400, "strconv.ParseInt: parsing \"\(parts[1])\": invalid syntax")
            }
            fraction = Int64(digits + String(repeating: "0", count: 9 - digits.count)) ?? 0
        }
        return Timestamp(nanoseconds: seconds * 1_000_000_000 + fraction)
    }
}
