import ArgumentParser
import DockerAPI
import NIOPosix
import SwarmNodeRuntime

struct Directories: ParsableArguments {
    @Option(help: "Directory for persistent state.")
    var stateDir = "/var/lib/swarmd"
    @Option(help: "Directory for runtime files, cleared on reboot.")
    var runDir = "/run/swarmd"

    var configuration: ClusterNode.Configuration {
        ClusterNode.Configuration(stateDirectory: StateLink(for: stateDir).path, runDirectory: runDir)
    }
}

struct Backup: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Back up the swarm to a file. Run this on a manager, while swarmd is running.",
        discussion: """
            The file contains the swarm's keys and is readable by root only: anyone who has it can take over the swarm. If \
            autolock is on, the keys are sealed. Restoring the backup then requires the present unlock key (docker swarm \
            unlock-key), so keep that key, too.
            """)

    @Argument(help: "Backup file. An existing file is replaced once the backup is complete.", completion: .file())
    var file: String
    @OptionGroup var directories: Directories

    func run() async throws {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let made = try await SwarmBackup.save(directories.configuration, to: file, group: group, now: SystemClock.now())
        print("Swarm saved to \(file): \(made.entries) entries of the store, as node \(made.nodeID).")
        print(
            made.isSealed
                ? "Restoring it takes the unlock key that is valid now (docker swarm unlock-key)."
                : "The file holds the swarm's keys: keep it where only you can read it.")
    }
}

struct Restore: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Restore the swarm from a backup, with this node as its only manager.",
        discussion: """
            Stop swarmd before, and start it afterwards. This node takes the place of the node on which the backup was made. All \
            other managers become workers, as after docker swarm init --force-new-cluster. Make sure that the former managers \
            have left the swarm or stay off.
            """)

    @Argument(help: "Backup file.", completion: .file())
    var file: String
    @Option(help: "Advertised address (ADDRESS|INTERFACE[:PORT]). Default: the address in the backup if this host has it.")
    var advertiseAddr: String?
    @Option(help: "Listen address (ADDRESS|INTERFACE[:PORT]).")
    var listenAddr: String?
    @Option(help: "Address for overlay traffic (ADDRESS|INTERFACE).")
    var dataPathAddr: String?
    @Flag(help: "Give up the swarm that this node is in.")
    var force = false
    @OptionGroup var directories: Directories

    func run() async throws {
        let restored = try await SwarmBackup.restore(
            file, to: directories.configuration,
            addresses: SwarmBackup.Addresses(advertise: advertiseAddr, listen: listenAddr, dataPath: dataPathAddr), force: force)
        print(
            "Swarm restored from \(file): \(restored.entries) entries of the store, as node \(restored.nodeID) at "
                + "\(restored.address). Start swarmd now.")
        if restored.isSealed { print("The swarm is locked: once swarmd serves, unlock it with docker swarm unlock.") }
    }
}
