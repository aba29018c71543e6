import ArgumentParser

/// A command that can run on another computer (`--host`).
protocol LabVerb: AsyncParsableCommand, Sendable {
    var options: LabOptions { get }
    var remote: RemoteUse { get }
    /// True if the command finishes its work even if it cannot print.
    var cleansUp: Bool { get }
}

extension LabVerb {
    var cleansUp: Bool { false }
}

/// The needs of a command on another computer. Nothing has a default, so a new command has to decide everything.
struct RemoteUse {
    /// The place of the command if the user names no host.
    enum Placement: Equatable {
        /// Runs on this computer.
        case here
        /// Runs where its lab is.
        case existing
        /// Runs where its lab is, or on the host with the most room. The place is remembered while the lab is up.
        case creating
        /// As ``creating``, for the stack of these Compose files in an instance of its own.
        case trying([String])
        /// Runs where its lab is. It creates machines for its own duration if the lab is down.
        case borrowing
        /// Runs where its lab is. The place is forgotten afterwards.
        case removing

        var createsLab: Bool { if case .trying = self { true } else { self == .creating } }
    }

    /// The way of the command's result to the user.
    enum Relay: Equatable {
        /// Output and exit status, as they are.
        case output
        /// The same for a command of the user, which may end with the status of `ssh`'s own failures.
        case shell
        /// Addresses and paths in the output are replaced by those of this computer.
        case environment, sshConfiguration
        /// The lab's published ports answer on this computer.
        case ports
        /// So does its page.
        case page(opensBrowser: Bool)
        /// These images of this computer's Docker go there as archives.
        case images([String])
    }

    /// The lab as the user names it; nil for that of the current folder. It is sent if it is a file.
    let lab: String?
    let placement: Placement
    /// Other files and folders that go to the host, as the user has written them.
    let reads: [String?]
    /// Files and folders whose new content comes back.
    let writes: [String?]
    let relay: Relay
}
