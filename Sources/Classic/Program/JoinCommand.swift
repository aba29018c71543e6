import Basics
import GoFlags
import Logging
import NIOCore

/// `swarm join`: registers an engine in the discovery back end until the program ends.
enum JoinCommand {
    static func run(
        _ flags: ParsedFlags, environment: [String: String], group: any EventLoopGroup, logger: Logger
    ) async throws {
        let address = try flags.advertisedAddress(missing: "missing mandatory --advertise flag")
        let delay = try flags.duration("delay")
        guard delay >= .zero else { throw ProgramError("--delay should not be a negative number") }
        let heartbeat = try flags.heartbeat()
        let ttl = try flags.duration("ttl")
        guard ttl > heartbeat else { throw ProgramError("--ttl must be strictly superior to the heartbeat value") }
        let discovery = try flags.discovery(for: "join a cluster", command: "join", environment, group: group)
        try await Task.sleep(for: delay * Double.random(in: 0...1))
        while !Task.isCancelled {
            logger.info(
                "Registering on the discovery service every \(GoDuration.text(heartbeat))...", metadata: ["addr": "\(address)"])
            var pause = heartbeat
            do { pause = min(heartbeat, try await discovery.register(address, ttl: ttl)) } catch {
                try Task.checkCancellation()
                logger.error("\(error)")
                // The back end often starts at the same time.
                pause = min(heartbeat, .seconds(5))
            }
            try await Task.sleep(for: pause)
        }
    }
}
