import Checkout
import Foundation
import GoFlags
import Testing

@testable import MachineCommands

let home = ["HOME": "/home/u"]

/// Parses a command line as `docker-machine`.
func read(_ line: String, environment: [String: String] = home) throws -> Invocation {
    try CommandLineReader(program: "/usr/bin/docker-machine", version: "0.16.2, build bd45ab13", environment: environment)
        .read(line.split(separator: " ").map(String.init))
}

/// Parses a command line that runs a command.
func command(_ line: String, environment: [String: String] = home) throws -> CommandInvocation {
    guard case .run(let invocation) = try read(line, environment: environment) else { throw NotACommand(line: line) }
    return invocation
}

/// Parses a command line that prints help.
func help(_ line: String) throws -> String {
    guard case .help(let text) = try read(line) else { throw NoHelp(line: line) }
    return text
}

struct NoHelp: Error {
    let line: String
}

struct NotACommand: Error {
    let line: String
}

/// Compares a text with `Golden/NAME.txt`. With `UPDATE_GOLDEN=1` in the environment, writes the file instead.
func expectGolden(_ text: String, _ name: String, sourceLocation: SourceLocation = #_sourceLocation) throws {
    let file = Checkout.file("Tests/Unit/Machine/Commands/Golden/\(name).txt")
    if ProcessInfo.processInfo.environment["UPDATE_GOLDEN"] == "1" {
        try Data(text.utf8).write(to: file)
        return
    }
    let golden = String(decoding: try Data(contentsOf: file), as: UTF8.self)
    #expect(text == golden, "\(name).txt differs", sourceLocation: sourceLocation)
}
