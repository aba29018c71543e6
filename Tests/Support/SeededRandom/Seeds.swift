import Foundation

/// The seeds of a simulation.
public struct Seeds {
    /// The first seed of every random test: `SWARMLAB_SEED`, or else `SWARMLAB_FIRST_SEED`, which `make test` derives from the commit.
    public static let first: UInt64 = number("SWARMLAB_SEED") ?? number("SWARMLAB_FIRST_SEED") ?? 1

    private let all: ClosedRange<UInt64>
    private let name: String

    /// - Parameters:
    ///   - usual: Number of seeds to run, unless `SWARMLAB_SEEDS` sets another number or `SWARMLAB_SEED` a single seed.
    ///   - name: The simulation's name in the output.
    public init(_ usual: UInt64, of name: String) {
        let count = Self.number("SWARMLAB_SEED") == nil ? max(1, Self.number("SWARMLAB_SEEDS") ?? usual) : 1
        all = Self.first...(Self.first + (count - 1))
        self.name = name
    }

    public var count: Int { all.count }

    /// Returns the command that repeats a seed.
    public static func hint(for seed: UInt64) -> String { "seed \(seed); repeat with: make search NAME=simulation SEED=\(seed)" }

    /// Runs the simulation with each seed and prints the rate.
    public func run(_ body: (UInt64) -> Void) {
        let clock = ContinuousClock()
        let time = clock.measure { for seed in all { body(seed) } }
        let rate = Double(all.count) / max(time / .seconds(60), 1e-9)
        print("\(name): seeds \(all.lowerBound) to \(all.upperBound), \(Int(rate)) a minute")
    }

    private static func number(_ variable: String) -> UInt64? {
        ProcessInfo.processInfo.environment[variable].flatMap(UInt64.init)
    }
}
