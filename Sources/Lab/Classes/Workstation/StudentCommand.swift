import LabFile

/// A command of a student that the host runs. It can only concern the machines of the student's own lab.
///
/// Everything that is not listed here is refused: options can name files, addresses and other stores.
struct StudentCommand: Equatable {
    enum Program: String, Decodable { case machine = "docker-machine", lab }

    let program: Program
    let arguments: [String]

    /// The words that a verb accepts.
    private struct Grammar {
        var switches: Set<String> = []
        var options: Set<String> = []
        /// True for verbs that only apply to machines which the student creates.
        var needsOwnMachine = false
    }

    private static let machineVerbs: [String: Grammar] = [
        "ls": Grammar(switches: ["-q", "--quiet"], options: ["--filter"]), "active": Grammar(), "version": Grammar(),
        "ip": Grammar(), "url": Grammar(), "status": Grammar(), "start": Grammar(), "stop": Grammar(), "restart": Grammar(),
        "kill": Grammar(), "env": Grammar(switches: ["--swarm", "-u", "--unset"], options: ["--shell"]),
        "config": Grammar(switches: ["--swarm"]), "rm": Grammar(switches: ["-y", "-f", "--force"], needsOwnMachine: true),
        "create": Grammar(
            switches: ["--swarm", "--swarm-master"],
            options: ["-d", "--driver", "--engine-label", "--swarm-discovery", "--swarm-host", "--swarm-strategy"],
            needsOwnMachine: true),
    ]
    private static let labVerbs: [String: Grammar] = [
        "fault": Grammar(options: Set(Fault.Setting.all.map { "--\($0.name)" })), "heal": Grammar(options: ["--on"]),
        "status": Grammar(),
    ]
    /// The drivers that create a machine. Others connect to any address.
    private static let drivers = ["virtualbox", "libvirt", "kvm"]

    /// - Throws: ``LabError`` with the commands that a student has.
    init(_ program: Program, _ words: [String], in lab: Topology) throws {
        let verbs = program == .machine ? Self.machineVerbs : Self.labVerbs
        guard let verb = words.first, let grammar = verbs[verb] else {
            let names = (verbs.keys + (program == .machine ? ["ssh"] : [])).sorted().joined(separator: ", ")
            throw LabError("in a class, \(program.rawValue) has these commands: \(names)")
        }
        guard words.count <= 40, words.allSatisfy({ $0.wholeMatch(of: #/[A-Za-z0-9_.,:\/=%*+@-]{1,200}/#) != nil }) else {
            throw LabError("in a class, the words of a command can only have letters, digits and _.,:/=%*+@-")
        }
        var (options, names) = try Self.split(words.dropFirst(), grammar, of: "\(program.rawValue) \(verb)")
        self.program = program
        guard program == .machine else {
            if names.first == lab.name { names.removeFirst() }
            guard verb == "fault" ? names.first.flatMap(Fault.Verb.init) != nil : names.isEmpty else {
                throw LabError(
                    verb == "fault"
                        ? "name a fault: \(Fault.Verb.allCases.map(\.rawValue).joined(separator: ", "))"
                        : "in a class, lab \(verb) concerns your own lab: leave \"\(names[0])\" out")
            }
            arguments = [verb] + options + [lab.name] + names
            return
        }
        let allowed = lab.machines.filter { !grammar.needsOwnMachine || $0.creation == .steps }.map(\.name)
        if let name = names.first(where: { !allowed.contains($0) }) ?? (names.isEmpty && grammar.needsOwnMachine ? "" : nil) {
            guard !allowed.isEmpty else { throw LabError("in a class, this lesson does not allow docker-machine \(verb)") }
            let choice = allowed.joined(separator: ", ")
            throw LabError("in a class, docker-machine \(verb) is for \(choice)" + (name.isEmpty ? "" : ", not for \"\(name)\""))
        }
        // The question would wait for ever.
        if verb == "rm" { options.append("-y") }
        arguments = [verb] + options + names
    }

    /// Returns the options with their values, and the other words.
    private static func split(
        _ words: ArraySlice<String>, _ grammar: Grammar, of command: String
    ) throws -> (options: [String], names: [String]) {
        var (options, names, rest) = ([String](), [String](), words)
        while let word = rest.popFirst() {
            guard word.hasPrefix("-") else {
                names.append(word)
                continue
            }
            guard !grammar.switches.contains(word) else {
                options.append(word)
                continue
            }
            let halves = word.split(separator: "=", maxSplits: 1).map(String.init)
            guard grammar.options.contains(halves[0]) else {
                let known = grammar.switches.union(grammar.options).sorted().joined(separator: ", ")
                throw LabError("in a class, \(command) has " + (known.isEmpty ? "no options" : "these options: \(known)"))
            }
            guard let value = halves.count == 2 ? halves[1] : rest.popFirst(), !value.hasPrefix("-") else {
                throw LabError("\(halves[0]) needs a value")
            }
            guard !["-d", "--driver"].contains(halves[0]) || drivers.contains(value) else {
                throw LabError("in a class, the drivers are \(drivers.joined(separator: ", "))")
            }
            options += [halves[0], value]
        }
        return (options, names)
    }
}
