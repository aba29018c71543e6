/// A command of a program: its names, flags and help texts.
public struct Command: Sendable, Equatable {
    public let name: String
    public let aliases: [String]
    /// One line of help.
    public let usage: String
    /// A longer explanation, shown under `Description:`.
    public let description: String?
    /// The arguments in the usage line, usually `[arg...]`.
    public let argumentsUsage: String
    /// In the order of the help text.
    public private(set) var flags: [Flag]
    /// Nested commands such as `image build`; empty for most.
    public let subcommands: [Command]
    /// Passes all words on to another program (`ssh`). Only a leading `-h` is parsed.
    public let passesThrough: Bool
    /// True if lists of commands leave it out, because only programs call it.
    public var isHidden = false

    public init(
        _ name: String, aliases: [String] = [], usage: String, description: String? = nil, argumentsUsage: String = "[arg...]",
        flags: [Flag] = [], subcommands: [Command] = [], passesThrough: Bool = false
    ) {
        self.name = name
        self.aliases = aliases
        self.usage = usage
        self.description = description
        self.argumentsUsage = argumentsUsage
        self.flags = flags
        self.subcommands = subcommands
        self.passesThrough = passesThrough
    }

    /// Returns a copy with other flags: `create --driver X` accepts more than `create`.
    public func replacingFlags(_ flags: [Flag]) -> Command {
        var copy = self
        copy.flags = flags
        return copy
    }

    /// Returns true if the word is the command's name or an alias.
    public func matches(_ word: String) -> Bool {
        name == word || aliases.contains(word)
    }

    /// Parses the words after the command.
    /// - Throws: `FlagError`.
    public func parse(_ arguments: [String], environment: [String: String]) throws(FlagError) -> ParsedFlags {
        let set = FlagSet(flags)
        guard passesThrough else { return try set.parse(arguments, environment: environment) }
        if let first = arguments.first, ["-h", "-help", "--help"].contains(first) {
            return try set.parse([first], environment: environment)
        }
        return try set.parse(["--"] + arguments, environment: environment)
    }
}
