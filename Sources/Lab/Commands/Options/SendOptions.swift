import ArgumentParser
import Foundation

/// The option that sends further files to a remote host.
struct SendOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Also copy this file or directory to a remote host. By default, it gets only what the command and its files name.",
            valueName: "path"), completion: .file())
    var send: [String] = []

    /// No files, for options that no command line has filled.
    static var nothing: SendOptions {
        var options = SendOptions()
        options.send = []
        return options
    }

    var files: [URL] { send.map { URL(filePath: $0).absoluteURL } }
}
