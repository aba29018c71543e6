import GoFlags

/// A command of `machine`: its syntax, and what it does.
struct Verb: Sendable {
    /// Runs the command and returns the exit status.
    typealias Run = @Sendable (Session) async throws -> Int32

    private(set) var syntax: Command
    let run: Run?
    /// The members of a group such as `image`.
    let verbs: [Verb]

    init(
        _ name: String, usage: String, description: String? = nil, argumentsUsage: String = "[arg...]", flags: [Flag] = [],
        passesThrough: Bool = false, run: @escaping Run
    ) {
        syntax = Command(
            name, usage: usage, description: description, argumentsUsage: argumentsUsage, flags: flags,
            passesThrough: passesThrough)
        self.run = run
        verbs = []
    }

    init(group name: String, usage: String, _ verbs: [Verb]) {
        syntax = Command(name, usage: usage, subcommands: verbs.map(\.syntax))
        run = nil
        self.verbs = verbs
    }

    /// The same command, which the help does not list.
    var hidden: Verb {
        var copy = self
        copy.syntax.isHidden = true
        return copy
    }

    // Descriptions that many commands share.
    static let oneMachine = "Argument is a machine name."
    static let severalMachines = "Argument(s) are one or more machine names."
}
