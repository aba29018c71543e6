/// Suggests corrections for misspelled names.
package enum Spelling {
    /// Returns the most similar candidate, or nil if none is similar enough.
    package static func closest(to word: String, among candidates: [String]) -> String? {
        let lowered = word.lowercased()
        let limit = max(1, min(3, word.count / 3))
        var best: (String, Int)?
        for candidate in candidates.sorted() {
            let distance = editDistance(lowered, candidate.lowercased())
            if distance <= limit, distance < best?.1 ?? .max { best = (candidate, distance) }
        }
        if let best { return best.0 }
        // One word may be the beginning of the other: `label` for `labels`, `memoryMiB` for `memory`.
        return candidates.sorted().first { candidate in
            let other = candidate.lowercased()
            return min(other.count, lowered.count) >= 3 && (other.hasPrefix(lowered) || lowered.hasPrefix(other))
        }
    }

    /// The number of insertions, deletions, substitutions and transpositions between two texts (optimal string alignment).
    static func editDistance(_ left: String, _ right: String) -> Int {
        // Limits the cost of hostile input.
        guard left.count <= 64, right.count <= 64 else { return .max }
        let a = Array(left), b = Array(right)
        var rows = Array(repeating: Array(0...b.count), count: a.count + 1)
        for i in 0...a.count { rows[i][0] = i }
        guard !a.isEmpty, !b.isEmpty else { return max(a.count, b.count) }
        for i in 1...a.count {
            for j in 1...b.count {
                let cost = a[i - 1] == b[j - 1] ? 0 : 1
                var value = min(rows[i - 1][j] + 1, rows[i][j - 1] + 1, rows[i - 1][j - 1] + cost)
                if i > 1, j > 1, a[i - 1] == b[j - 2], a[i - 2] == b[j - 1] {
                    value = min(value, rows[i - 2][j - 2] + 1)
                }
                rows[i][j] = value
            }
        }
        return rows[a.count][b.count]
    }
}
