import MachineModel
import Processes
import Yams

/// Reads a step of a lab file.
struct StepReader {
    let findings: Findings
    let topology: Topology
    let variables: VariablesInScope

    init(_ findings: Findings, _ topology: Topology, _ variables: VariablesInScope) {
        self.findings = findings
        self.topology = topology
        self.variables = variables
    }

    /// Reads a step of `steps`, and returns it behind the steps that prepare it: those of `break` and `files`.
    ///
    /// - Parameter puzzle: the number that the step gets if it has `break`.
    func read(_ node: Node, number: Int, puzzle: Int) -> [Step] {
        guard let reader = MappingReader(node, what: "step \(number)", keys: LabKeys.step, findings: findings) else { return [] }
        var step = read(reader, number: number)
        step.aliases = reader.strings("aliases") ?? []
        let exercises = ExerciseReader(steps: self, reader: reader)
        step.exercise = exercises.read(solution: step)
        let files = readFiles(reader, of: step)
        step.exercise?.file = files.first?.path
        step.isProof = reader.bool("proof") ?? false
        if step.isProof, let key = ["text", "capture", "files"].first(where: reader.has) {
            findings.error(
                reader.keyNode(key), "\(reader.what) is a \"proof\", which lessons leave out, so it cannot have \"\(key)\"")
        }
        var steps = exercises.breakage(of: step) + files.map(\.step) + [step]
        if reader.has("break") { for index in steps.indices { steps[index].puzzle = puzzle } }
        return steps
    }

    /// Reads the keys that concern no learner.
    func read(_ reader: MappingReader, number: Int) -> Step {
        let action = readAction(reader)
        let isRun = if case .run = action { true } else { false }
        if !isRun, action != nil {
            for key in ["on", "input", "repeat", "capture"] where reader.has(key) {
                findings.error(reader.keyNode(key), "\"\(key)\" of \(reader.what) is only allowed with \"run\"")
            }
            let waitsForServices = reader.raw("expect")?.mapping?["services"] != nil
            if reader.has("timeout"), !waitsForServices, !["deploy", "upgrade", "rewind", "resume"].contains(where: reader.has) {
                findings.error(
                    reader.keyNode("timeout"),
                    "\"timeout\" of \(reader.what) is only allowed with \"run\", \"deploy\", \"upgrade\", \"rewind\", \"resume\" and \"services\""
                )
            }
        }
        var step = Step(
            name: reader.has("name") ? reader.string("name") ?? "" : Self.defaultName(of: action, number: number),
            line: reader.node.mark?.line ?? 0, action: action ?? .check)
        readOutcome(reader, isRun: isRun || action == nil, into: &step)
        step.until = readUntil(reader)
        step.repetition = readRepetition(reader)
        step.onFailure = reader.choice("onFailure", Step.OnFailure.self) ?? .stop
        return step
    }

    /// Reads `files`, and returns a step that writes each.
    func readFiles(_ reader: MappingReader, of step: Step) -> [(path: String, step: Step)] {
        guard let node = reader["files"] else { return [] }
        guard case .machine(let machine) = step.place else {
            findings.error(reader.keyNode("files"), "\"files\" of \(reader.what) needs a \"run\" on a machine")
            return []
        }
        return findings.pairs(node, "\"files\" of \(reader.what)").compactMap { path, value in
            guard let content = findings.string(value, "file \"\(path)\" of \(reader.what)") else { return nil }
            checkReferences(content, value)
            let word = VariableText.escaped(ShellWord.quote(String(path.trimmingPrefix("~/"))))
            let action = Step.Action.run("mkdir -p -- \"$(dirname -- \(word))\" && cat >\(word)", on: .machine(machine))
            var writing = Step(name: "\(step.name): write \(path)", line: value.mark?.line ?? 0, action: action, input: content)
            writing.writtenFile = path
            return (path, writing)
        }
    }

    /// Reads the keys that steps and checks have in common.
    func readOutcome(_ reader: MappingReader, isRun: Bool, into step: inout Step) {
        step.input = reader.string("input")
        if step.input != nil, let node = reader["input"] { checkReferences(step.input ?? "", node) }
        if let expect = reader["expect"] { step.expect = expectations.read(expect, of: reader.what, isRun: isRun) }
        step.captures = readCaptures(reader)
        if let timeout = positive(reader, "timeout") { step.timeout = timeout }
    }

    /// Reports references to unknown variables.
    func checkReferences(_ text: String, _ node: Node) {
        var reported: Set<String> = []
        for name in VariableText(text).references where reported.insert(name).inserted {
            if let problem = variables.problem(with: name) { findings.error(node, problem) }
        }
    }

    private var expectations: ExpectationReader { ExpectationReader(findings: findings, checkReferences: checkReferences) }

    // MARK: Actions

    private func readAction(_ reader: MappingReader) -> Step.Action? {
        let given = LabKeys.actions.filter { reader.has($0) }
        guard given.count <= 1 else {
            findings.error(
                reader.keyNode(given[1]), "\(reader.what) has both \"\(given[0])\" and \"\(given[1])\"; split it into two steps")
            return nil
        }
        switch given.first {
        case "run": return readRun(reader)
        case "deploy": return readDeployment(reader)
        case "upgrade": return readUpgrade(reader).map { .upgrade($0) }
        case "fault": return readFault(reader).map { .fault($0) }
        case "wait": return reader.duration("wait").map { .wait($0) }
        case "checkpoint":
            guard let name = readCheckpoint(reader, "checkpoint") else { return nil }
            guard !Names.isStepCheckpoint(name) else {
                findings.error(
                    reader["checkpoint"] ?? reader.node,
                    "\"\(name)\" is reserved for lab run --checkpoint-steps; choose another name")
                return nil
            }
            return .checkpoint(name)
        case "rewind": return readCheckpoint(reader, "rewind").map { .rewind($0) }
        case "suspend": return isTrue(reader, "suspend") ? .suspend : nil
        case "resume": return isTrue(reader, "resume") ? .resume : nil
        default:
            // A learner may only have to read, or to wait.
            if reader.has("text") || reader.raw("expect").map(hasProbe) ?? false { return .check }
            findings.error(
                reader.node,
                "\(reader.what) does nothing: it needs \"run\", \"deploy\", \"upgrade\", \"fault\", \"wait\", \"checkpoint\", \"rewind\", "
                    + "\"suspend\", \"resume\" or an \"expect\" with \"http\" or \"services\"")
            return nil
        }
    }

    func readRun(_ reader: MappingReader) -> Step.Action? {
        guard let command = reader.string("run"), let node = reader["run"] else { return nil }
        checkReferences(command, node)
        findings.checkTypography(ofCommand: node)
        return readPlace(reader).map { .run(command, on: $0) }
    }

    /// Reads one file, a list of them, or a mapping with `files` and `name`.
    private func readDeployment(_ reader: MappingReader) -> Step.Action? {
        guard let node = reader["deploy"] else { return nil }
        let what = "\"deploy\" of \(reader.what)"
        let settings = node.mapping == nil ? nil : MappingReader(node, what: what, keys: LabKeys.deploy, findings: findings)
        let files = node.mapping == nil ? findings.strings(node, what) : settings?.strings("files") ?? []
        guard !files.isEmpty else {
            findings.error(node, "\(what) names no Compose file")
            return nil
        }
        return .deploy(files, name: settings?.string("name"))
    }

    /// Reads a version, or a mapping with `to` and further settings.
    private func readUpgrade(_ reader: MappingReader) -> EngineUpgrade? {
        guard let node = reader["upgrade"] else { return nil }
        let all = topology.machines.filter { $0.role != .none || !$0.request.customization.isFileServer }.map(\.name)
        guard node.mapping != nil else { return reader.parsed("upgrade", EngineSource.init).map { .init(to: $0, machines: all) } }
        guard let settings = reader.mapping("upgrade", "\"upgrade\" of \(reader.what)", keys: LabKeys.upgrade),
            settings.require("to"),
            let engine = settings.parsed("to", EngineSource.init)
        else { return nil }
        var upgrade = EngineUpgrade(
            to: engine, machines: settings["machines"].map { readMachines($0, "machines", reader.what) } ?? all)
        if upgrade.machines.isEmpty, !findings.hasErrors { findings.error(node, "\(settings.what) names no machine") }
        upgrade.drains = settings.bool("drain") ?? true
        upgrade.maxFailures = settings.integer("maxFailures", in: 0...1_000_000)
        return upgrade
    }

    private func readCheckpoint(_ reader: MappingReader, _ key: String) -> String? {
        guard let name = reader.string(key), let node = reader[key] else { return nil }
        guard Names.isCheckpoint(name) else {
            findings.error(node, "\"\(name.prefix(80))\" is not a valid checkpoint name: \(Names.checkpointRule)")
            return nil
        }
        return name
    }

    /// Reads `suspend: true` and `resume: true`, which allow no other value.
    private func isTrue(_ reader: MappingReader, _ key: String) -> Bool {
        guard let value = reader.bool(key) else { return false }
        if !value { findings.error(reader[key] ?? reader.node, "\"\(key)\" of \(reader.what) can only be true") }
        return value
    }

    private func hasProbe(_ node: Node) -> Bool {
        guard case .mapping(let mapping) = node else { return false }
        return mapping.contains { Expectation.Key(rawValue: $0.key.scalar?.string ?? "")?.needsCommand == false }
    }

    func readPlace(_ reader: MappingReader) -> Step.Place? {
        guard reader.has("on") else {
            findings.error(reader.node, "\(reader.what) does not say where it runs; add on: host or on: MACHINE")
            return nil
        }
        guard let place = reader.string("on"), let node = reader["on"] else { return nil }
        if place == "host" { return .host }
        return machine(place, node, reader.what).map { .machine($0) }
    }

    func machine(_ name: String, _ node: Node, _ what: String) -> String? {
        if topology.machine(name) != nil { return name }
        let meant = Spelling.closest(to: name, among: topology.machines.map(\.name) + ["host"])
        findings.error(node, "\(what): the lab has no machine \"\(name)\"" + (meant.map { "; did you mean \"\($0)\"?" } ?? ""))
        return nil
    }

    // MARK: Repetition and deadlines

    private func positive(_ reader: MappingReader, _ key: String) -> Duration? {
        guard let duration = reader.duration(key) else { return nil }
        if duration <= .zero, let node = reader[key] { findings.error(node, "\"\(key)\" of \(reader.what) must be more than 0") }
        return duration
    }

    /// Reads `until: 60s`, or a mapping with `within` and `every`.
    private func readUntil(_ reader: MappingReader) -> Until? {
        guard let node = reader["until"] else { return nil }
        if node.scalar != nil { return positive(reader, "until").map { Until(within: $0) } }
        guard let until = MappingReader(node, what: "\"until\" of \(reader.what)", keys: LabKeys.until, findings: findings) else {
            return nil
        }
        guard until.require("within"), let within = positive(until, "within") else { return nil }
        return Until(within: within, every: positive(until, "every") ?? Until.defaultPause)
    }

    /// Reads `repeat: 10`, or a mapping with `times` and `every`.
    private func readRepetition(_ reader: MappingReader) -> Repetition {
        guard let node = reader["repeat"] else { return .init() }
        if node.scalar != nil { return .init(times: reader.integer("repeat", in: 1...10000) ?? 1) }
        guard let repetition = MappingReader(node, what: "\"repeat\" of \(reader.what)", keys: LabKeys.repeat, findings: findings)
        else { return .init() }
        if !repetition.has("times") { findings.error(node, "\(repetition.what) has no \"times\"") }
        return .init(times: repetition.integer("times", in: 1...10000) ?? 1, every: repetition.duration("every") ?? .zero)
    }

    private static func defaultName(of action: Step.Action?, number: Int) -> String {
        switch action {
        case .run(let command, _):
            String(command.split(separator: "\n").first?.trimmingPrefix { $0 == " " } ?? "step \(number)")
        case .fault(let fault): "\(fault.verb.rawValue) \(fault.machines.joined(separator: ", "))"
        case .deploy(let files, _): "deploy \(files.joined(separator: ", "))"
        case .upgrade(let upgrade): "upgrade to Docker \(upgrade.engine)"
        case .wait(let duration): "wait \(duration.brief)"
        case .checkpoint(let name): "checkpoint \(name)"
        case .rewind(let name): "rewind \(name)"
        case .suspend: "suspend"
        case .resume: "resume"
        case .check, .type, .examine, nil: "step \(number)"
        }
    }
}

extension StepReader {
    /// Reads `capture: {NAME: PATTERN}` and `capture: {NAME: {pattern | table | whole, from}}`.
    private func readCaptures(_ reader: MappingReader) -> [Capture] {
        guard let node = reader["capture"] else { return [] }
        return findings.pairs(node, "\"capture\" of \(reader.what)").compactMap { name, value in
            let what = "capture \"\(name)\" of \(reader.what)"
            guard Names.isVariable(name) else {
                findings.error(value, "\"\(name)\" is not a valid variable name: \(Names.variableRule)")
                return nil
            }
            if topology.variables[name] != nil {
                findings.error(value, "\(what) has the same name as a constant in \"variables\"")
            }
            if value.scalar != nil {
                return expectations.pattern(value, what).map { Capture(name, .pattern($0)) }
            }
            guard let capture = MappingReader(value, what: what, keys: LabKeys.capture, findings: findings) else { return nil }
            return readSource(capture).map {
                Capture(name, $0, from: capture.choice("from", OutputSelection.self) ?? .stdout)
            }
        }
    }

    private func readSource(_ capture: MappingReader) -> Capture.Source? {
        let given = ["pattern", "table", "whole"].filter { capture.has($0) }
        guard given.count == 1 else {
            findings.error(capture.node, "\(capture.what) needs one of pattern, table and whole")
            return nil
        }
        switch given[0] {
        case "pattern": return expectations.pattern(capture, "pattern").map { .pattern($0) }
        case "table":
            guard let table = capture.mapping("table", "\"table\" of \(capture.what)", keys: LabKeys.captureTable) else {
                return nil
            }
            guard table.require("column"), let column = table.string("column") else { return nil }
            return .cell(row: expectations.cells(table, "where"), column: column)
        default:
            if capture.bool("whole") == false, let node = capture["whole"] {
                findings.error(node, "\"whole\" of \(capture.what) can only be true")
            }
            return .whole
        }
    }
}

extension StepReader {
    private func readFault(_ reader: MappingReader) -> Fault? {
        guard let fault = reader.mapping("fault", "\"fault\" of \(reader.what)", keys: LabKeys.fault) else { return nil }
        let verbs = Fault.Verb.allCases.filter { fault.has($0.rawValue) }
        guard verbs.count == 1, let verb = verbs.first else {
            if !findings.hasErrors || verbs.count > 1 {
                let names = Fault.Verb.allCases.map(\.rawValue).joined(separator: ", ")
                findings.error(
                    fault.node, "\"fault\" of \(reader.what) needs one of these keys, with the affected machines: \(names)")
            }
            return nil
        }
        guard let node = fault[verb.rawValue] else { return nil }
        let machines = readMachines(node, verb.rawValue, reader.what)
        if machines.isEmpty, !findings.hasErrors {
            findings.error(node, "\"\(verb.rawValue)\" of \(reader.what) names no machine")
        }
        var (others, settings) = ([String](), [Fault.Setting: String]())
        for setting in Fault.Setting.all where fault.has(setting.name) {
            let namesMachines = setting == .from || setting == .to
            if namesMachines, let node = fault[setting.name] { others = readMachines(node, setting.name, reader.what) }
            settings[setting] = namesMachines ? "" : fault.string(setting.name) ?? ""
        }
        do {
            var result = try Fault(verb, machines, settings)
            result.others = others
            return result
        } catch {
            let key = error.setting?.name ?? verb.rawValue
            findings.error(fault[key] ?? fault.node, "\"\(key)\" of \(reader.what) \(error.reason)")
            return nil
        }
    }

    /// Reads names of machines, and `all`, `managers` and `workers`.
    private func readMachines(_ node: Node, _ key: String, _ what: String) -> [String] {
        findings.strings(node, "\"\(key)\"").flatMap { name in
            guard topology.machine(name) == nil, ["all", "managers", "workers"].contains(name) else {
                return machine(name, node, what).map { [$0] } ?? []
            }
            return (try? MachineSelection(name).machines(of: topology)) ?? []
        }
    }
}
