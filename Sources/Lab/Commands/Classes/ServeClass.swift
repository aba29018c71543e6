import ArgumentParser
import Foundation
import LabClasses
import LabCore
import LabFile
import LabPage
import MachineCore
import MachineHost

struct ServeClass: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve", abstract: "Keep the labs of a class up on this host, and serve their pages.",
        discussion: """
            lab class up starts this command on each host. It follows the class's roster until lab class down removes that. The labs \
            remain when the command is interrupted, and it continues with them when it starts again.
            """,
        shouldDisplay: false)

    @OptionGroup var options: LabOptions

    @Argument(help: "Name of the class.")
    var name: String

    func validate() throws {
        guard Names.isLab(name) else {
            throw ValidationError("\"\(name)\" is no name of a class; use lower-case letters, digits and hyphens")
        }
        guard options.chosenInstance == nil else {
            throw ValidationError("a class has an instance for each student; leave out --instance and LAB_INSTANCE")
        }
    }

    func run() async throws {
        // The class goes on if the disk of its log is full.
        CommandContext.current.outliveOutput()
        Self.allowManyFiles()
        let (root, options) = (MachineStore(root: options.store.folder.deletingLastPathComponent()), options)
        let host = Classroom.Host(
            open: { roster, instance, section in try await Self.open(roster, section, in: root.instance(instance), options) },
            remove: { instance, wasUsed in
                let store = root.instance(instance)
                try await ClassLab.clearSeat(store, fleet: options.fleet(of: store), wasUsed: wasUsed)
            },
            certify: { folder, names in
                let known = (folder.appending(path: "server.pem"), folder.appending(path: "server-key.pem"))
                // Students compare its fingerprint, and browsers remember it.
                if let expiry = try? CertificateFiles.expiry(of: known.0), expiry.timeIntervalSinceNow > 30 * 86400 {
                    return known
                }
                return try await CertificateFiles(store: root).makePageFiles(in: folder, names: names)
            },
            log: { Terminal.print("\(Date().formatted(.iso8601)) \($0)") })
        do {
            try await Classroom(name, store: ClassStore(root: root.root, name: name), host: host).run()
        } catch is CancellationError {
            Terminal.print("The labs of class \"\(name)\" remain. Continue with: lab class serve \(name)")
        }
    }

    private static func open(_ roster: ClassRoster, _ section: Int, in store: MachineStore, _ options: LabOptions) async throws
        -> Workspace
    {
        let labs = LabStore(root: store.root)
        let file = URL(filePath: roster.exam?.sections[section].lab ?? roster.lab)
        let seed = roster.seed(of: store.instanceName ?? "")
        let found = try LabLocator(directory: file.deletingLastPathComponent(), store: labs).find(file.path)
        var flags = LabSettings.Flags()
        flags.allowed = roster.allowed ?? []
        // A student's lab keeps its machines and its puzzle when the roster changes.
        let stored = try labs.load(found.topology.name)?.settings
        flags.isLight = stored?.isLight ?? roster.isLight
        flags.seed = stored?.seed ?? roster.exam?.seed(ofSection: section, for: seed) ?? seed
        return try await Workspace(found, flags: flags, fleet: options.fleet(of: store), store: labs)
    }

    /// Each browser, terminal and machine needs some.
    private static func allowManyFiles() {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else { return }
        limit.rlim_cur = min(limit.rlim_max, 65536)
        _ = setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
    }
}
