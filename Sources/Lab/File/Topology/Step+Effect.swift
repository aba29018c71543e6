extension Step {
    /// Everything that decides what the step does to the machines, and what it captures. Names and expectations are not included.
    ///
    /// Snapshots store a digest of these words, so changing their form invalidates the checkpoints of earlier runs.
    package var effect: [String] {
        action.words + [input.map { "input \($0)" } ?? "", "\(repetition.times)", repetition.every.word]
            + captures.flatMap(\.words)
    }
}

extension Step.Action {
    fileprivate var words: [String] {
        switch self {
        case .run(let command, let place): ["run", place.word, command]
        case .deploy(let files, let name): ["deploy", name ?? ""] + files
        case .upgrade(let upgrade):
            ["upgrade", upgrade.engine.argument, "\(upgrade.drains)", "\(upgrade.maxFailures ?? -1)"] + upgrade.machines
        case .fault(let fault): ["fault", fault.description, fault.time.word, fault.name ?? ""] + fault.others
        case .wait(let duration): ["wait", duration.word]
        case .checkpoint(let name): ["checkpoint", name]
        case .rewind(let name): ["rewind", name]
        case .suspend: ["suspend"]
        case .resume: ["resume"]
        case .check: ["check"]
        case .type(let commands):
            ["type"] + commands.flatMap { [$0.place.word, $0.text, "\($0.isSecondShell) \($0.interrupts)"] }
        case .examine: ["examine"]
        }
    }
}

extension Step.Place {
    fileprivate var word: String {
        switch self {
        case .host: "host"
        case .machine(let name): "machine \(name)"
        }
    }
}

extension Capture {
    fileprivate var words: [String] {
        let origin: [String] =
            switch source {
            case .whole: ["whole"]
            case .pattern(let pattern): ["pattern", pattern.text]
            case .cell(let row, let column): ["cell", column] + row.flatMap(\.words)
            }
        return [variable, from.rawValue] + origin
    }
}

extension CellCondition {
    fileprivate var words: [String] {
        switch value {
        case .text(let text): [column, "text", text]
        case .pattern(let pattern): [column, "pattern", pattern.text]
        }
    }
}

extension Duration {
    fileprivate var word: String { "\(components.seconds) \(components.attoseconds)" }
}
