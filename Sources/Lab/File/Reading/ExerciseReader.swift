import Yams

/// Reads what a step says to learners, and how it tells that they are done.
struct ExerciseReader {
    let steps: StepReader
    let reader: MappingReader

    private var findings: Findings { steps.findings }

    /// The time limit for commands of checks and mistakes. A check is repeated anyway.
    private static let timeout = Duration.seconds(60)

    /// - Returns: nil for a step without text, which `lab` does itself.
    func read(solution: Step) -> Exercise? {
        guard reader.has("text") else {
            for key in LabKeys.exercise where reader.has(key) {
                findings.error(
                    reader.keyNode(key), "\"\(key)\" of \(reader.what) needs a \"text\"; without one, lab does the step itself")
            }
            return nil
        }
        let hasCommand = solution.place != nil
        guard let text = text(reader, "text", with: hasCommand ? Exercise.solutionVariable : nil) else { return nil }
        var exercise = Exercise(text, hints: readHints(), checks: readChecks())
        exercise.task = self.text(reader, "task", with: hasCommand ? Exercise.solutionVariable : nil)
        exercise.mistakes = entries("mistakes", "mistake", keys: LabKeys.mistake).compactMap { readMistake($0, solution) }
        exercise.alternatives = entries("alternatives", "alternative", keys: LabKeys.alternative).compactMap {
            readAttempt($0, solution)
        }
        exercise.isRestartable = reader.bool("restartable") ?? steps.topology.syllabus.isRestartable
        exercise.afterRestart = readSteps("afterRestart", of: solution, knowing: exercise.checks.flatMap(\.probe.captures))
        if reader.has("afterRestart"), !exercise.isRestartable {
            findings.error(reader.keyNode("afterRestart"), "\"afterRestart\" of \(reader.what) needs restartable: true")
        }
        exercise.acceptedVariants = readAcceptedVariants(of: solution)
        exercise.answers = readAnswers()
        exercise.afterwards = self.text(reader, "afterwards", with: hasCommand ? Exercise.solutionVariable : nil)
        for key in ["mistakes", "alternatives", "accepts", "break", "restartable", "afterRestart"]
        where reader.has(key) && !reader.has("check") {
            findings.error(reader.keyNode(key), "\"\(key)\" of \(reader.what) needs a \"check\" that notices it")
        }
        let languages = Set(text.languages)
        if let part = exercise.otherTexts.first(where: { !Set($0.languages).isSuperset(of: languages) && !$0.languages.isEmpty })
        {
            let missing = languages.subtracting(part.languages).sorted().joined(separator: ", ")
            let node = reader.raw(exercise.hints.contains(part) ? "hint" : "check") ?? reader.node
            findings.warning(node, "\(reader.what) has a text in \(missing), but not all of its hints and messages have")
        }
        return exercise
    }

    /// Returns the steps before a puzzle: its checks hold, `break` is done, and they hold no longer.
    func breakage(of step: Step) -> [Step] {
        guard let checks = step.exercise?.checks, reader.has("break") else { return [] }
        func examine(_ name: String, hold: Bool) -> Step {
            let until = Until(within: .seconds(240), every: .milliseconds(500))
            return Step(name: "\(step.name): \(name)", line: step.line, action: .examine(checks, hold: hold), until: until)
        }
        return [examine("healthy", hold: true)] + readSteps("break", of: step) + [examine("broken", hold: false)]
    }

    /// Reads steps that `lab` does itself for an exercise.
    private func readSteps(_ key: String, of step: Step, knowing captures: [Capture] = []) -> [Step] {
        var variables = self.steps.variables
        variables.captured.formUnion(captures.map(\.variable))
        let steps = StepReader(findings, self.steps.topology, variables)
        let keys = LabKeys.step.filter { !(LabKeys.exercise + ["text", "files", "proof", "capture", "aliases"]).contains($0) }
        return entries(key, key, keys: keys).enumerated().map { index, entry in
            var part = steps.read(entry, number: index + 1)
            part.name = "\(step.name): \(key) \(index + 1)"
            return part
        }
    }

    /// Reads one mapping or a list of them.
    private func entries(_ key: String, _ noun: String, keys: [String]) -> [MappingReader] {
        let isList = reader.raw(key)?.sequence != nil
        return (reader.entries(key) ?? []).enumerated().compactMap { index, node in
            let what = isList ? "\(noun) \(index + 1)" : "\"\(key)\""
            return MappingReader(node, what: "\(what) of \(reader.what)", keys: keys, findings: findings)
        }
    }

    // MARK: Texts

    /// - Parameter variable: a name that only this text may refer to.
    private func text(_ reader: MappingReader, _ key: String, with variable: String? = nil) -> LocalizedText? {
        guard let node = reader[key], let text = findings.localizedText(node, "\"\(key)\" of \(reader.what)") else { return nil }
        let solution = Exercise.solutionVariable
        for version in text.versions {
            let rest = variable.map { version.text.replacing("${\($0)}", with: "") } ?? version.text
            if ["text", "task"].contains(key), VariableText(rest).references.contains(solution),
                steps.topology.variables[solution] == nil
            {
                findings.error(node, "${\(solution)} stands for the command of the step, but the step has no \"run\"")
            } else {
                steps.checkReferences(rest, node)
            }
        }
        return text
    }

    /// Reads one hint or a list of them, or a mapping from languages to either.
    private func readHints() -> [LocalizedText] {
        guard let node = reader["hint"] else { return [] }
        let what = "\"hint\" of \(reader.what)"
        let hints: [LocalizedText]
        switch node {
        case .sequence(let sequence): hints = sequence.compactMap { findings.localizedText($0, "an entry of \(what)") }
        case .mapping:
            let byLanguage = findings.languages(node, what).map { ($0, findings.strings($1, what)) }
            hints = (0..<(byLanguage.map(\.1.count).max() ?? 0)).map { index in
                LocalizedText(
                    versions: byLanguage.compactMap { language, texts in
                        texts.indices.contains(index) ? .init(language: language, text: texts[index]) : nil
                    })
            }
        default: hints = findings.localizedText(node, what).map { [$0] } ?? []
        }
        for version in hints.flatMap(\.versions) { steps.checkReferences(version.text, node) }
        return hints
    }

    private func readAnswers() -> [Exercise.Answer] {
        let answers = entries("answers", "answer", keys: LabKeys.answer).compactMap { entry -> Exercise.Answer? in
            guard entry.require("text"), let text = text(entry, "text") else { return nil }
            return .init(text: text, isRight: entry.bool("right") ?? false, why: self.text(entry, "why"))
        }
        guard reader.has("answers"), !findings.hasErrors else { return answers }
        if !answers.contains(where: \.isRight) || !(2...9).contains(answers.count) {
            findings.error(reader.keyNode("answers"), "\(reader.what) needs 2 to 9 \"answers\", and one with right: true")
        } else if let key = (["check"] + LabKeys.actions).first(where: reader.has) {
            findings.error(reader.keyNode(key), "\(reader.what) has both \"answers\" and \"\(key)\"; split it into two steps")
        }
        return answers
    }

    // MARK: Mistakes and other solutions

    private func readMistake(_ entry: MappingReader, _ solution: Step) -> TypicalMistake? {
        guard var attempt = readAttempt(entry, solution), entry.require("says"), let message = entry.string("says")
        else { return nil }
        attempt.step.expect = Expectation([ExitExpectation.any])
        return TypicalMistake(attempt: attempt, message: message)
    }

    /// Reads a command that runs in place of the solution, and the one that takes it back.
    private func readAttempt(_ entry: MappingReader, _ solution: Step) -> Exercise.Attempt? {
        guard entry.require("run"),
            let place = entry.has("on") ? steps.readPlace(entry) : solution.place ?? steps.readPlace(entry)
        else { return nil }
        func step(_ key: String) -> Step? {
            guard let command = entry.string(key), let node = entry[key] else { return nil }
            steps.checkReferences(command, node)
            return Step(name: entry.what, line: node.mark?.line ?? 0, action: .run(command, on: place), timeout: Self.timeout * 5)
        }
        guard let attempt = step("run") else { return nil }
        var undo = step("undo")
        undo?.until = Until(within: Self.timeout, every: .seconds(1))
        return .init(step: attempt, undo: undo)
    }

    private func readAcceptedVariants(of solution: Step) -> [String] {
        guard let names = reader.strings("accepts") else { return [] }
        let known = SolutionVariant.all(of: solution, machines: steps.topology.machines.map(\.name)).map(\.name)
        for name in names where !known.contains(name) {
            findings.warning(
                reader.keyNode("accepts"),
                "the solution of \(reader.what) has no variant \"\(name)\"; lab run --variants names them")
        }
        return names
    }

    // MARK: Checks

    private func readChecks() -> [Check] { entries("check", "check", keys: LabKeys.check).compactMap(readCheck) }

    private func readCheck(_ entry: MappingReader) -> Check? {
        let kinds = [LabKeys.serviceCheck, LabKeys.nodeCheck, LabKeys.commandCheck]
        guard let kind = kinds.first(where: { entry.has($0[0]) }) ?? (entry.has("expect") ? LabKeys.commandCheck : nil) else {
            findings.error(
                entry.node,
                "\(entry.what) examines nothing: it needs \"service\", \"node\", \"run\", or an \"expect\" with \"http\"")
            return nil
        }
        let isCommand = kind == LabKeys.commandCheck
        for key in kinds.filter({ $0 != kind }).joined() + (isCommand ? ["exists"] : []) where entry.has(key) {
            findings.error(entry.keyNode(key), "\"\(key)\" of \(entry.what) does not go with \"\(kind[0])\"; write another check")
        }
        let probe = Step(name: entry.what, line: entry.node.mark?.line ?? 0, action: .check, timeout: Self.timeout)
        var check = Check(probe, missing: text(entry, "missing", with: entry.has("run") ? Check.outputVariable : nil))
        guard isCommand else {
            check.goal = readGoal(entry)
            return check
        }
        if entry.has("run") {
            guard let action = steps.readRun(entry) else { return nil }
            check.probe.action = action
        }
        steps.readOutcome(entry, isRun: entry.has("run"), into: &check.probe)
        return check
    }

    private func readGoal(_ entry: MappingReader) -> SwarmGoal? {
        func machine(_ key: String) -> String? {
            guard let name = entry.string(key), let node = entry[key] else { return nil }
            guard name != "host" else {
                findings.error(node, "\"\(key)\" of \(entry.what) must be a machine")
                return nil
            }
            return steps.machine(name, node, entry.what)
        }
        guard let manager = entry.has("on") ? machine("on") : steps.topology.machines.first?.name else { return nil }
        let exists = entry.bool("exists") ?? true
        if let name = entry.string("service") {
            var service = SwarmGoal.Service(name: name)
            (service.exists, service.image, service.networks) = (exists, entry.string("image"), entry.strings("networks") ?? [])
            service.mode = entry.choice("mode", SwarmGoal.Service.Mode.self)
            (service.command, service.isSpecOnly) = (entry.string("command"), entry.bool("specOnly") ?? false)
            service.nodes = entry.strings("nodes")?.compactMap { name in
                guard name == "host" else { return steps.machine(name, entry.keyNode("nodes"), entry.what) }
                findings.error(entry.keyNode("nodes"), "\"nodes\" of \(entry.what) must be machines")
                return nil
            }
            if service.isSpecOnly, service.nodes != nil {
                findings.error(
                    entry.keyNode("nodes"), "\"nodes\" of \(entry.what) examines the tasks, which \"specOnly\" leaves out")
            }
            service.replicas = entry.integer("replicas", in: 0...10_000)
            service.ports =
                entry.parsedEntries("ports") { port in
                    guard port.wholeMatch(of: #/([0-9]{1,5}:)?[0-9]{1,5}(\/(udp|sctp))?/#) != nil else {
                        throw LabError(
                            "a port is written PUBLISHED:TARGET, such as 80:8080, or TARGET; add /udp unless it is for TCP")
                    }
                    return port
                } ?? []
            return SwarmGoal(subject: .service(service), manager: manager)
        }
        guard let name = machine("node") else { return nil }
        var node = SwarmGoal.Node(name: name)
        (node.exists, node.labels) = (exists, entry.stringMap("labels") ?? [:])
        node.state = entry.choice("state", SwarmGoal.Node.State.self) ?? .ready
        node.role = entry.choice("role", TopologyMachine.Role.self)
        node.availability = entry.choice("availability", TopologyMachine.Availability.self)
        if node.role == TopologyMachine.Role.none {
            findings.error(entry.keyNode("role"), "a node is a manager or a worker; for a machine outside, write exists: false")
        }
        return SwarmGoal(subject: .node(node), manager: manager)
    }
}
