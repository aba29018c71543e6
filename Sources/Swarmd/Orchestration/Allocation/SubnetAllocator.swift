import IPAddresses
import SwarmModel

/// Chooses subnets for networks that do not specify one.
public enum SubnetAllocator {
    /// Returns the first free subnet behind `last`, or else the first one of all; nil if none is free.
    ///
    /// - Parameters:
    ///   - pools: In order of preference.
    ///   - length: Prefix length of the subnet. Pools with a longer prefix are skipped.
    ///   - taken: Subnets that must not overlap with the result.
    public static func next(
        from pools: [IPv4Block], length: Int, after last: IPv4Block? = nil, avoiding taken: [IPv4Block]
    ) -> IPv4Block? {
        let taken = taken.sorted { $0.last < $1.last }
        var searches = pools.map { (pool: $0, start: $0.base) }
        if let last, let index = pools.firstIndex(where: { $0.contains(last) }) {
            let rest = last.last == pools[index].last ? [] : [(pool: pools[index], start: last.last + 1)]
            searches = rest + searches[(index + 1)...] + searches[...index]
        }
        for (pool, start) in searches where pool.length <= length {
            if let free = firstFree(in: pool, from: start, length: length, avoiding: taken) { return free }
        }
        return nil
    }

    /// - Parameter taken: sorted by their end, so that each is passed only once.
    private static func firstFree(in pool: IPv4Block, from start: UInt32, length: Int, avoiding taken: [IPv4Block]) -> IPv4Block?
    {
        var candidate = IPv4Block(containing: IPv4Address(start), length: length)
        var rest = taken[...]
        while pool.contains(candidate) {
            rest = rest.drop { $0.last < candidate.base }
            guard let obstacle = rest.first(where: candidate.overlaps) else { return candidate }
            // CIDR blocks either nest or are disjoint, so the next candidate begins here.
            let (next, hasOverflowed) = max(obstacle.last, candidate.last).addingReportingOverflow(1)
            guard !hasOverflowed else { return nil }
            candidate = IPv4Block(containing: IPv4Address(next), length: length)
        }
        return nil
    }
}
