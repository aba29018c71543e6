import Foundation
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
        return running.isEmpty ? 1 : 0
    }
}
