/// A shell program from `.sh` files that the build embeds (`PackageResources`). Values reach it as arguments, never as text.
public struct ShellScript: Sendable {
    /// The files' lines without comments. Programs travel in command lines and in the definitions of machines.
    public let text: String

    public init(_ files: [UInt8]...) { self.init(files) }

    public init(_ files: [[UInt8]]) {
        let lines = files.flatMap { String(decoding: $0, as: UTF8.self).split(separator: "\n") }
        text = lines.filter { !$0.drop { $0 == " " }.starts(with: "#") }.joined(separator: "\n")
    }

    /// Returns the program with `$1` and so on set, for a shell that reads it from its input or from `-c`.
    public func text(with arguments: [String]) -> String { "set -- \(ShellWord.quote(all: arguments))\n\(text)\n" }
}
