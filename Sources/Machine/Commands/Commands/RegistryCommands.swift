import Foundation
import GoFlags
import MachineModel
import MachineRegistry

/// `registry`: controls the registry that the machines' engines use as a mirror.
enum RegistryCommands {
    static let verb = Verb(
        group: "registry", usage: "Serve container images to the machines",
        [
            Verb("start", usage: "Start the image registry", argumentsUsage: "", run: start),
            Verb("stop", usage: "Stop the registry", argumentsUsage: "", run: stop),
            Verb("status", usage: "Show whether the registry is running, and its address", argumentsUsage: "", run: status),
            Verb("ls", usage: "List the images in the cache of Docker Hub", argumentsUsage: "", run: ls),
            Verb(
                "rm", usage: "Remove images from the cache", argumentsUsage: "[image...]",
                flags: [.bool("all, a", usage: "Empty the cache")], run: rm),
            Verb(
                "limit", usage: "Set the most that the cache takes",
                description:
                    "Argument is a size such as 50G; default is 20G. A full cache keeps its images, and takes no new ones.",
                argumentsUsage: "size", run: limit),
            Verb(
                "login", usage: "Fetch images from Docker Hub as this user",
                description:
                    "Reads the password or access token from standard input. All machines, including those of students, can then pull every image that this login can read, so use a token for public repositories only. Remote hosts of labs and classes get the login, too.",
                argumentsUsage: "USER", run: login),
            Verb("logout", usage: "Forget the login", argumentsUsage: "", run: logout),
            Verb(
                "serve", usage: "Run a registry in the foreground, as start does in the background", argumentsUsage: "FILE",
                run: serve
            ).hidden,
        ])

    static func start(_ session: Session) async throws -> Int32 {
        let registry = try await session.machines.startRegistry()
        Terminal.out("Serving container images at \(registry.url)")
        return 0
    }

    static func ls(_ session: Session) async throws -> Int32 {
        let rows = CacheContents(store: session.machines.store).images.map {
            "\($0.name)\t\($0.bytes >> 20)MiB\t\($0.isComplete ? "yes" : "no")\t\($0.date.formatted(.iso8601))\n"
        }
        Terminal.raw(TabWriter.listing.format("IMAGE\tSIZE\tCOMPLETE\tLAST PULL\n" + rows.joined()))
        Terminal.error(try usage(session))
        return 0
    }

    static func rm(_ session: Session) async throws -> Int32 {
        guard session.names.isEmpty == session.invocation.flags.bool("all") else {
            throw UsageError(output: session.invocation.help, message: "Error: Expected either names of images or --all")
        }
        let cache = CacheContents(store: session.machines.store)
        if session.names.isEmpty { try cache.removeAll() } else { try cache.remove(session.names) }
        Terminal.out(try usage(session))
        return 0
    }

    static func limit(_ session: Session) async throws -> Int32 {
        guard session.names.count == 1, let size = Int(megabytes: session.names[0]) else {
            throw UsageError(output: session.invocation.help, message: "Error: Expected a size such as 50G as an argument")
        }
        var settings = try RegistrySettings.current(store: session.machines.store)
        settings.cacheLimitMB = size
        try settings.save(in: session.machines.store)
        Terminal.out(try usage(session))
        return 0
    }

    private static func usage(_ session: Session) throws -> String {
        let store = session.machines.store
        return
            "The cache takes \(CacheContents(store: store).bytes >> 20) of \(try RegistrySettings(store: store).cacheLimitMB) MiB."
    }

    static func login(_ session: Session) async throws -> Int32 {
        guard session.names.count == 1, let user = session.names.first else {
            throw UsageError(output: session.invocation.help, message: "Error: Expected a user name as an argument")
        }
        let store = session.machines.store
        var settings = try RegistrySettings.current(store: store)
        let typed =
            isatty(STDIN_FILENO) == 1 ? getpass("Access token for \(settings.title): ").map { String(cString: $0) } : readLine()
        guard let password = typed?.trimmingCharacters(in: .whitespacesAndNewlines), !password.isEmpty else {
            throw MachineError.failed("there is no password or access token on standard input")
        }
        settings.login = .init(user: user, password: password)
        try await settings.verify()
        try settings.save(in: store)
        Terminal.out("Images come from \(settings.title) as \(user)")
        return 0
    }

    static func logout(_ session: Session) async throws -> Int32 {
        var settings = try RegistrySettings.current(store: session.machines.store)
        settings.login = nil
        try settings.save(in: session.machines.store)
        Terminal.out("Images come from \(settings.title) without a login")
        return 0
    }

    static func serve(_ session: Session) async throws -> Int32 {
        guard session.names.count == 1, let file = session.names.first else {
            throw UsageError(output: session.invocation.help, message: "Error: Expected a configuration file as an argument")
        }
        let server = try RegistryServer(configuration: URL(filePath: file)) {
            Terminal.out("\(Date().formatted(.iso8601)) \($0)")
        }
        try await server.run { Terminal.out(ImageRegistry.greeting) }
        return 0
    }

    static func stop(_ session: Session) async throws -> Int32 {
        for registry in ImageRegistry.running(store: session.machines.store) {
            await registry.stop()
            Terminal.out("Stopped \(registry.url)")
        }
        return 0
    }

    static func status(_ session: Session) async throws -> Int32 {
        let running = ImageRegistry.running(store: session.machines.store)
        if running.isEmpty { Terminal.out("No registry is running.") }
        for registry in running {
            Terminal.out("Serving container images at \(registry.url) (pid \(registry.processID ?? 0))")
        }
        let store = session.machines.store
        if let notice = StandInRecord(store: store).notice(about: store.names()) { Terminal.error(notice) }
        return running.isEmpty ? 1 : 0
    }
}
