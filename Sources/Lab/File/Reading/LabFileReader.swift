import MachineModel
import Yams

/// Converts the YAML of a lab file into a topology.
struct LabFileReader {
    let findings: Findings

    init(_ findings: Findings) { self.findings = findings }

    func read(_ root: Node) -> Topology? {
        guard let lab = MappingReader(root, what: "the lab", keys: LabKeys.lab, findings: findings, extensions: true) else {
            return nil
        }
        let name = readName(lab)
        let orchestrator = lab.choice("orchestrator", Orchestrator.self) ?? .swarmd
        let named = readMachines(lab)
        let network = AddressPlan(machines: named, findings: findings).check(in: readNetwork(lab))
        let choices = readVariables(lab)
        let variables = choices.compactMapValues(\.first)
        var topology = Topology(
            name: name, summary: lab.localizedText("description") ?? "", orchestrator: orchestrator, network: network,
            machines: named.map(\.machine), variables: variables)
        topology.namesOrchestrator = lab.has("orchestrator")
        if topology.namesOrchestrator, let conflict = topology.conflictWithSystems {
            findings.error(lab["orchestrator"] ?? lab.node, conflict)
        } else if !topology.namesOrchestrator, topology.prefersEngine {
            topology.orchestrator = .engine
        }
        topology.choices = choices.filter { $0.value.count > 1 }
        topology.syllabus = readSyllabus(lab)
        topology.allowed = readAllowances(lab)
        topology.images = lab.strings("images") ?? []
        topology.imageOrder = lab.bool("standIns") == true ? .standInsFirst : .publicFirst
        topology.isFaithful = lab.bool("faithful") ?? true
        topology.isStrict = lab.bool("strict") ?? true
        topology.setup = SetupReader(findings: findings).read(lab, of: topology)
        topology.writes = Writes(of: lab, StepReader(findings, topology, VariablesInScope(topology: topology)))
        topology.steps = readSteps(lab, of: topology)
        checkWrites(lab, of: topology)
        return topology
    }

    private func checkWrites(_ lab: MappingReader, of topology: Topology) {
        let probes = topology.steps + topology.steps.flatMap { $0.exercise?.checks.map(\.probe) ?? [] }
        let check = probes.first(where: \.expect.checksWrites)
        if let check, !lab.has("writes") {
            findings.error(lab.keyNode("steps"), "line \(check.line) expects writes to be kept, but the lab has no \"writes\"")
        } else if lab.has("writes"), topology.isLesson {
            findings.error(lab.keyNode("writes"), "a lesson cannot have \"writes\": let an exercise write, and a check read")
        } else if lab.has("writes"), check == nil, !findings.hasErrors {
            findings.error(lab.keyNode("writes"), "no step checks the writes: add one with expect: {writes: kept}")
        }
    }

    private func readName(_ lab: MappingReader) -> String {
        guard lab.has("name") else {
            findings.error(lab.node, "the lab has no \"name\"")
            return ""
        }
        guard let name = lab.string("name") else { return "" }
        if !Names.isLab(name) {
            findings.error(lab["name"] ?? lab.node, "\"\(name.prefix(80))\" is not a valid lab name: \(Names.labRule)")
        }
        return name
    }

    private func readNetwork(_ lab: MappingReader) -> MachineSubnet? {
        guard let text = lab.string("network") else { return nil }
        guard let subnet = try? MachineSubnet(text, networkAddressMeansFirstHost: true) else {
            findings.error(
                lab["network"] ?? lab.node, "\"network\" must be a subnet such as 192.168.99.0/24, not \"\(text)\"")
            return nil
        }
        return subnet
    }

    private func readAllowances(_ lab: MappingReader) -> [Allowance]? {
        guard lab.has("allow") else { return nil }
        do { return try Allowance.list(lab.strings("allow") ?? []) } catch {
            findings.error(lab["allow"] ?? lab.node, "\(error)")
            return []
        }
    }

    /// Returns the values that each constant can have.
    private func readVariables(_ lab: MappingReader) -> [String: [String]] {
        guard let node = lab["variables"] else { return [:] }
        var variables: [String: [String]] = [:]
        for (name, value) in findings.pairs(node, "\"variables\"") {
            if !Names.isVariable(name) {
                findings.error(value, "\"\(name)\" is not a valid variable name: \(Names.variableRule)")
            }
            if value.sequence?.isEmpty == true { findings.error(value, "variable \"\(name)\" has no value") }
            let values = findings.strings(value, "variable \"\(name)\"")
            variables[name] = values.isEmpty ? [""] : values
        }
        return variables
    }

    private func readSyllabus(_ lab: MappingReader) -> Syllabus {
        var syllabus = Syllabus()
        guard let lesson = lab.mapping("lesson", "\"lesson\"", keys: LabKeys.lesson) else { return syllabus }
        syllabus.title = lesson.localizedText("title")
        syllabus.part = lesson.choice("part", Syllabus.Part.self)
        syllabus.picture = lesson.string("picture")
        syllabus.isRestartable = lesson.bool("restartable") ?? false
        syllabus.order = lesson.integer("order", in: 0...10_000)
        syllabus.level = lesson.choice("level", Syllabus.Level.self)
        syllabus.duration = lesson.duration("duration")
        syllabus.goals = lesson.localizedText("goals")
        syllabus.summary = lesson.localizedText("summary")
        return syllabus
    }
}

extension LabFileReader {
    /// Reads `managers`, `workers`, `machines` and `fileServer`, in this order.
    private func readMachines(_ lab: MappingReader) -> [(machine: TopologyMachine, node: Node)] {
        let defaults =
            lab.mapping("defaults", "\"defaults\"", keys: LabKeys.settings).map(MachineSettings.init) ?? MachineSettings()
        var groups: [String: MachineSettings] = [:]
        if let node = lab["groups"] {
            for (name, value) in findings.pairs(node, "\"groups\"") {
                // A group without settings is valid.
                groups[name] = MachineSettings()
                guard !value.isNothing else { continue }
                guard let reader = MappingReader(value, what: "group \"\(name)\"", keys: LabKeys.settings, findings: findings)
                else { continue }
                groups[name] = MachineSettings(reader)
            }
        }
        let inheritance = Inheritance(defaults: defaults, groups: groups)

        var named: [(machine: TopologyMachine, node: Node)] = []
        named += readSet(lab, "managers", .manager, inheritance)
        named += readSet(lab, "workers", .worker, inheritance)
        if let node = lab["machines"] {
            for (name, value) in findings.pairs(node, "\"machines\"") {
                guard let machine = readMachine(name, value, inheritance) else { continue }
                named.append((machine, value))
            }
        }
        if let name = lab.string("fileServer"), let node = lab["fileServer"] {
            if ["true", "false", "yes", "no"].contains(name.lowercased()) {
                findings.error(node, "\"fileServer\" needs a name for the server, such as nas")
            }
            if !named.contains(where: { $0.machine.name == name }) {
                // The defaults are for the swarm's nodes.
                var server = TopologyMachine(name: name, role: .none)
                server.request.memoryMiB = 512
                named.append((server, node))
            }
            for index in named.indices where named[index].machine.name == name {
                named[index].machine.request.customization.isFileServer = true
            }
        }
        for index in named.indices { named[index].machine.line = named[index].node.mark?.line ?? 1 }
        check(named, lab)
        return named
    }

    /// Settings that machines inherit.
    private struct Inheritance {
        var defaults: MachineSettings
        var groups: [String: MachineSettings]
    }

    private func readMachine(_ name: String, _ node: Node, _ inheritance: Inheritance) -> TopologyMachine? {
        let what = "machine \"\(name)\""
        var own = MachineSettings()
        var group: String?
        var reader: MappingReader?
        if node.scalar != nil, !node.isNothing {
            // The short form `node-01: manager`.
            guard let role = findings.choice(node, "the role of \(what)", TopologyMachine.Role.self) else { return nil }
            own.role = role
        } else if !node.isNothing {
            reader = MappingReader(node, what: what, keys: LabKeys.machine, findings: findings)
            guard let reader else { return nil }
            own = MachineSettings(reader)
            group = readGroup(reader, inheritance)
        }
        let machine = resolve(name, own, group, inheritance)
        checkRole(machine, own, reader, node)
        return machine
    }

    private func readGroup(_ reader: MappingReader, _ inheritance: Inheritance) -> String? {
        guard let group = reader.string("group") else { return nil }
        if inheritance.groups[group] == nil {
            let meant = Spelling.closest(to: group, among: Array(inheritance.groups.keys))
            findings.error(
                reader["group"] ?? reader.node,
                "\(reader.what) is in group \"\(group)\", which \"groups\" does not define"
                    + (meant.map { "; did you mean \"\($0)\"?" } ?? ""))
        }
        return group
    }

    /// Applies the defaults, then the group, then the machine's own settings.
    private func resolve(
        _ name: String, _ own: MachineSettings, _ group: String?, _ inheritance: Inheritance
    ) -> TopologyMachine {
        var machine = TopologyMachine(name: name)
        machine.group = group
        let levels = [inheritance.defaults, group.flatMap { inheritance.groups[$0] }, own].compactMap(\.self)
        for settings in levels { settings.apply(to: &machine) }
        if machine.request.system != nil, levels.allSatisfy({ $0.role == nil }) { machine.role = .none }
        if machine.role == .none {
            // Inherited node settings have no effect outside the swarm.
            machine.labels = [:]
            machine.availability = .active
        }
        return machine
    }

    private func checkRole(_ machine: TopologyMachine, _ own: MachineSettings, _ reader: MappingReader?, _ node: Node) {
        if machine.creation == .steps, !machine.request.isPlain || own.address != nil {
            findings.error(
                reader?.keyNode("create") ?? node,
                "machine \"\(machine.name)\" is created by the lab's steps, so its system, version, provisioning, disks, folders and addresses "
                    + "have to be options of docker-machine create")
        }
        if machine.role == .none {
            for (key, given) in [("labels", !own.labels.isEmpty), ("availability", own.availability != nil)] where given {
                findings.error(
                    reader?.keyNode(key) ?? node,
                    "machine \"\(machine.name)\" has role none, so it has no swarm node for \"\(key)\"; give it a role, or use engine.labels"
                )
            }
        } else if machine.creation == .steps {
            findings.error(
                reader?.keyNode("create") ?? node,
                "machine \"\(machine.name)\" is created by the lab's steps, so \"lab up\" cannot make it a \(machine.role.rawValue); "
                    + "give it role: none")
        }
    }

    /// Reads `managers: 3`, or a mapping with `count` and a name pattern.
    private func readSet(
        _ lab: MappingReader, _ key: String, _ role: TopologyMachine.Role, _ inheritance: Inheritance
    ) -> [(machine: TopologyMachine, node: Node)] {
        guard let node = lab[key] else { return [] }
        var own = MachineSettings()
        var count: Int?
        var group: String?
        var first = 1
        var pattern = "\(role.rawValue)-{n}"
        if node.scalar != nil {
            count = findings.integer(node, "\"\(key)\"", in: 0...99)
        } else {
            guard let reader = MappingReader(node, what: "\"\(key)\"", keys: LabKeys.set, findings: findings) else { return [] }
            own = MachineSettings(reader)
            group = readGroup(reader, inheritance)
            count = reader.integer("count", in: 0...99)
            if !reader.has("count") { findings.error(node, "\"\(key)\" has no \"count\"") }
            first = reader.integer("first", in: 0...999) ?? 1
            if let names = reader.string("names") {
                pattern = names
                if !names.contains("{n}"), !names.contains("{nn}") {
                    findings.error(
                        reader["names"] ?? node,
                        "\"names\" of \"\(key)\" needs {n} (1, 2, …) or {nn} (01, 02, …), as in node-{nn}")
                    return []
                }
            }
        }
        own.role = role
        return (0..<(count ?? 0)).map { index in
            let number = first + index
            let padded = number < 10 ? "0\(number)" : "\(number)"
            let name = pattern.replacing("{nn}", with: padded).replacing("{n}", with: "\(number)")
            let machine = resolve(name, own, group, inheritance)
            if index == 0 { checkRole(machine, own, nil, node) }
            return (machine, node)
        }
    }

    private func check(_ named: [(machine: TopologyMachine, node: Node)], _ lab: MappingReader) {
        if named.isEmpty, !findings.hasErrors {
            findings.error(lab.node, "the lab has no machines: give \"machines\", or \"managers\" and \"workers\"")
        }
        if named.count > 99 { findings.error(lab.node, "the lab has \(named.count) machines; the maximum is 99") }
        var seen: Set<String> = []
        for (machine, node) in named {
            // Host names are case-insensitive.
            if !seen.insert(machine.name.lowercased()).inserted {
                findings.error(node, "two machines are called \"\(machine.name)\"")
            }
            if !Names.isMachine(machine.name) {
                findings.error(node, "\"\(machine.name.prefix(80))\" is not a valid machine name: \(Names.machineRule)")
            } else if machine.name.lowercased() == "host" {
                findings.error(node, "a machine cannot be called \"host\", because \"on: host\" refers to the host of the lab")
            }
        }
        let machines = named.map(\.machine)
        let managers = machines.filter { $0.role == .manager }
        if managers.isEmpty, let worker = named.first(where: { $0.machine.role == .worker }) {
            findings.error(
                worker.node,
                "machine \"\(worker.machine.name)\" is a worker, but the lab has no manager; "
                    + "give one machine role: manager, or all machines role: none if the steps form the swarm")
        }
        if managers.count > 1, managers.count.isMultiple(of: 2) {
            let node = named.first { $0.machine.role == .manager }?.node ?? lab.node
            findings.warning(
                node,
                "\(managers.count) managers tolerate no more failures than \(managers.count - 1); use an odd number"
            )
        }
    }
}

extension LabFileReader {
    private func readSteps(_ lab: MappingReader, of topology: Topology) -> [Step] {
        guard let node = lab["steps"] else { return [] }
        guard case .sequence(let sequence) = node else {
            findings.error(node, "\"steps\" must be a list, not \(node.kind)")
            return []
        }
        var variables = VariablesInScope(topology: topology)
        var checkpoints = CheckpointsInScope()
        var uncertain: [String: Node] = [:]
        var puzzles = 0
        return sequence.enumerated().flatMap { index, node -> [Step] in
            let steps = StepReader(findings, topology, variables).read(node, number: index + 1, puzzle: puzzles)
            guard let step = steps.last else { return [] }
            if step.puzzle != nil { puzzles += 1 }
            for name in steps.flatMap(\.references) + (step.exercise?.references ?? []) {
                guard let source = uncertain.removeValue(forKey: name) else { continue }
                findings.error(
                    source,
                    "${\(name)} is captured from a solution, but a learner may use another command: capture it in \"check\" instead"
                )
            }
            variables.captured.formUnion(step.captures.map(\.variable))
            for capture in step.captures where step.exercise != nil { uncertain[capture.variable] = node }
            for capture in step.exercise?.checks.flatMap(\.probe.captures) ?? [] {
                variables.captured.insert(capture.variable)
                uncertain[capture.variable] = nil
            }
            if let problem = checkpoints.record(step.action, number: index + 1) { findings.error(node, problem) }
            return steps
        }
    }
}
