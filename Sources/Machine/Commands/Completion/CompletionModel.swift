import GoFlags
import MachineModel

/// The candidates for completion, shared by all shells.
struct CompletionModel {
    static let shells = ["bash", "zsh", "fish"]

    let program: String
    let commands: [Command]
    /// Flags before the command.
    let globals: [Flag]

    init(program: String, commands: [Command]) {
        self.program = program
        self.commands = commands.map { command in
            guard command.name == "create" else { return command }
            let drivers = DriverKind.allNames.flatMap { DriverFlag.byName[$0] ?? [] }.map(\.flag)
            var seen: Set<String> = []
            return command.replacingFlags((command.flags + drivers).filter { seen.insert($0.name).inserted })
        }
        globals = GlobalOptions.flags(home: "~") + GlobalOptions.ownFlags
    }

    /// The name of the shell function that completes.
    var function: String {
        "_" + program.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? String($0) : "_" }.joined()
    }

    /// The shell command that prints the machine names, one per line.
    var listNames: String { "\(program) ls -q 2>/dev/null" }

    /// The shell command that prints the digests of images and templates, one per line.
    var listImages: String { "\(program) image ls -q 2>/dev/null" }

    /// The candidates for a positional argument.
    enum Words: Equatable {
        case machines
        case images
        case choices([String])
        case files
        case none
    }

    func words(for path: [String]) -> Words {
        switch path {
        case ["completion"]: return .choices(CompletionModel.shells)
        case ["help"], ["h"]: return .choices(commands.map(\.name))
        case ["mount"], ["scp"]: return .machines
        case ["image", "build"], ["image", "load"]: return .files
        case ["image", "inspect"], ["image", "rm"], ["image", "save"], ["image", "template"], ["image", "unpack"]: return .images
        case ["active"], ["create"], ["doctor"], ["ls"]: return .none
        default: return path.count > 1 ? .none : .machines
        }
    }

    /// Returns the known values of a flag; nil for free text.
    static func values(of flag: Flag) -> [String]? {
        switch flag.name {
        case "driver": DriverKind.allNames
        case "shell": Shell.allCases.map(\.rawValue)
        case "filter": ["driver=", "label=", "name=", "state=", "swarm="]
        default: nil
        }
    }

    /// Returns the names of the flags that take a value, with dashes.
    static func valued(_ flags: [Flag]) -> [String] {
        flags.filter { $0.kind != .bool }.flatMap(\.dashedNames)
    }

    /// Returns a command's branch of a `case` statement, for bash and zsh.
    static func branch(for command: Command, opening: String, _ body: [String], indent: Int) -> String {
        let pattern = ([command.name] + command.aliases).joined(separator: "|")
        let lines = ["\(opening)\(pattern))"] + (body + [";;"]).map { "    \($0)" }
        return lines.map { String(repeating: "    ", count: indent) + $0 }.joined(separator: "\n")
    }

    /// Returns the text in single quotes, for bash and zsh.
    static func singleQuoted(_ text: String) -> String {
        "'" + text.replacing("'", with: #"'\''"#) + "'"
    }
}
