import Testing

@testable import MachineCore

struct LayerTreeTests {
    /// A disk whose layers have blocks.
    private struct Disk {
        var backing: [String: String?] = ["0": "image"]
        var blocks: [String: [Int: Int]] = [:]
        var current = "0"
        var checkpoints: [Int: (layer: String, content: [Int: Int])] = [:]
        private var count = 0

        var tree: LayerTree { LayerTree(backing: backing, current: current, frozen: Set(checkpoints.values.map(\.layer))) }

        func chain(from layer: String) -> [String] { Array(sequence(first: layer) { backing[$0] ?? nil }) }

        func content(of layer: String) -> [Int: Int] {
            chain(from: layer).reduce([:]) { $0.merging(blocks[$1] ?? [:]) { upper, _ in upper } }
        }

        mutating func addLayer(upon layer: String) {
            count += 1
            current = "\(count)"
            backing[current] = layer
            removeUnused()
        }

        mutating func removeUnused() {
            let needed = Set(([current] + checkpoints.values.map(\.layer)).flatMap(chain))
            backing = backing.filter { needed.contains($0.key) }
        }

        mutating func remove(_ checkpoint: Int) {
            checkpoints[checkpoint] = nil
            removeUnused()
            if tree.isAboveSpareLayer { addLayer(upon: current) }
            for merge in tree.merges {
                blocks[merge.base] = content(of: merge.top)
                backing[merge.above] = merge.base
                for (name, saved) in checkpoints where saved.layer == merge.top { checkpoints[name]?.layer = merge.base }
            }
            removeUnused()
        }
    }

    @Test func `a thousand checkpoints keep their content, and need few layers`() throws {
        var disk = Disk()
        for number in 1...1000 {
            disk.blocks[disk.current, default: [:]][.random(in: 0..<20)] = number
            disk.checkpoints[number] = (disk.current, disk.content(of: disk.current))
            disk.addLayer(upon: disk.current)
            if Int.random(in: 0..<4) == 0 { disk.addLayer(upon: try #require(disk.checkpoints.values.randomElement()).layer) }
            disk.blocks[disk.current, default: [:]][.random(in: 0..<20)] = -number
            let content = disk.content(of: disk.current)
            while disk.checkpoints.count > .random(in: 0...6) { disk.remove(try #require(disk.checkpoints.keys.randomElement())) }
            try #require(disk.content(of: disk.current) == content)
            try #require(disk.checkpoints.values.allSatisfy { disk.content(of: $0.layer) == $0.content })
            try #require(disk.tree.chain.count < 30)
        }
    }

    @Test func `neighbours merge in one step, up to a checkpoint or a branch`() {
        let backing: [String: String?] = ["a": nil, "b": "a", "c": "b", "d": "c", "e": "d", "f": "e", "g": "f", "other": "f"]
        let tree = LayerTree(backing: backing, current: "g", frozen: ["c", "other"])
        #expect(tree.merges == [.init(base: "a", top: "c", above: "d"), .init(base: "d", top: "e", above: "f")])
        #expect(!tree.isAboveSpareLayer)
    }
}
