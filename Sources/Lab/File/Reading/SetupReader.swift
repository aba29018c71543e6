import Yams

/// Reads the key `setup` of a lab file.
struct SetupReader {
    let findings: Findings

    func read(_ lab: MappingReader, of topology: Topology) -> [SetupStep] {
        guard let node = lab["setup"] else { return [] }
        guard case .sequence(let sequence) = node else {
            findings.error(node, "\"setup\" must be a list, not \(node.kind)")
            return []
        }
        var topology = topology
        for (index, node) in sequence.enumerated() {
            guard let step = read(node, number: index + 1, after: topology) else { continue }
            topology.setup.append(step)
        }
        return topology.setup
    }

    /// - Parameter topology: has the earlier steps of the set-up.
    private func read(_ node: Node, number: Int, after topology: Topology) -> SetupStep? {
        let what = "step \(number) of \"setup\""
        guard let reader = MappingReader(node, what: what, keys: LabKeys.setupStep, findings: findings) else { return nil }
        let steps = StepReader(findings, topology, VariablesInScope(topology: topology))
        let step = steps.read(reader, number: number)
        if reader.has("sources"), step.place != .host {
            findings.error(reader.keyNode("sources"), "\"sources\" of \(what) is only allowed with on: host")
        }
        if step.expect.checksWrites {
            findings.error(reader.keyNode("expect"), "\(what) cannot check the writes, which begin with the steps")
        }
        return SetupStep(
            preparation: steps.readFiles(reader, of: step).map(\.step), step: step, sources: reader.strings("sources"),
            definition: Self.text(of: node))
    }

    /// Writes the content of a node. Unlike YAML, the text does not depend on quotes, anchors and layout.
    private static func text(of node: Node) -> String {
        if let mapping = node.mapping {
            return "{" + mapping.map { "\(text(of: $0.key)): \(text(of: $0.value))" }.joined(separator: ", ") + "}"
        }
        if let sequence = node.sequence { return "[" + sequence.map(text).joined(separator: ", ") + "]" }
        return (node.scalar?.string ?? "").debugDescription
    }
}
