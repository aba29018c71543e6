/// The layers of one disk. Each rewind to an earlier checkpoint begins a branch.
struct LayerTree: Sendable {
    /// Writes the layers from `top` down into `base`, which then takes the place of `top`.
    struct Merge: Sendable, Equatable {
        var base: String
        var top: String
        /// The only layer that is based on `top`.
        var above: String
    }

    /// The layer below each layer, by their paths. The first one has an image below it, or nothing.
    var backing: [String: String?]
    /// The layer that the machine writes to.
    var current: String
    /// The layers of checkpoints.
    var frozen: Set<String>

    /// The layers that the machine reads, from the first one to the current one.
    var chain: [String] {
        sequence(first: current) { backing[$0] ?? nil }.prefix { backing.keys.contains($0) }.reversed()
    }

    /// True if the current layer could be merged, once it is frozen.
    var isAboveSpareLayer: Bool { chain.dropLast().last.map(isSpare) ?? false }

    /// The merges that the chain allows, the lowest first. The current layer takes part in none.
    var merges: [Merge] {
        let chain = chain
        var merges: [Merge] = []
        for ((below, layer), above) in zip(zip(chain, chain.dropFirst()), chain.dropFirst(2)) {
            // The other branches of a layer would lose their base.
            guard isSpare(below), hasOneChild(layer) else { continue }
            let base = merges.last?.top == below ? merges.removeLast().base : below
            merges.append(Merge(base: base, top: layer, above: above))
        }
        return merges
    }

    /// Returns true if only one other layer needs this one, so that it may be overwritten with that.
    private func isSpare(_ layer: String) -> Bool { !frozen.contains(layer) && hasOneChild(layer) }

    private func hasOneChild(_ layer: String) -> Bool { backing.values.count { $0 == layer } == 1 }
}
