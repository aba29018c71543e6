import Foundation
import LabCompose
import LabFile

/// The settings of a run, from the command line and from the extension `x-swarmlab` of the Compose file.
package struct SurvivalOptions: Sendable {
    /// Nil lets the stack's constraints decide.
    package var managers: Int?
    package var workers: Int?
    package var labels: [NodeLabel] = []
    /// True if each trial gets a deployment of its own, and each node all its trials.
    package var isThorough = false
    /// The values of `--only`.
    package var only: [String] = []
    package var probes: [ProbeWish] = []
    package var headers: [Header] = []
    package var maxOutage: Duration?
    /// The time after which a request has failed; nil lets the machines decide.
    package var requestTimeout: Duration?
    /// The number of swarms that work at once; nil for as many as fit.
    package var swarms: Int?
    /// The number of times that each trial runs.
    package var repetitions = 1
    /// The time limit for the services to start, and to come back; nil for the default.
    package var chosenTimeout: Duration?
    package var seeksAdvice = true
    package var commands = UserCommands()
    /// The release from which the stack is deployed.
    package var former: (stack: Stack, files: [URL])?
    package var supply = ExternalSupply()
    /// The command as the report shows it.
    package var commandLine = ""
    var accepted: [Acceptance] = []
    private(set) var storage = NodeStorage(of: [])

    package init() {}

    var timeout: Duration { chosenTimeout ?? .seconds(300) }

    /// Derives the nodes' storage from the stack, and takes the settings that the command line lacks from it.
    ///
    /// A stack cannot name commands: it may come from a stranger.
    mutating func complete(from stack: Stack) throws {
        storage = NodeStorage(of: [stack, former?.stack].compactMap(\.self))
        // Two swarms would start two servers on the same files.
        if !storage.remoteVolumes.isEmpty { swarms = swarms ?? 1 }
        guard let own = stack.ownSettings, own != .null else { return }
        try own.check(
            keys: ["probes", "headers", "only", "max_outage", "request_timeout", "timeout", "labels", "accept"], of: "x-swarmlab")
        func values<Value>(_ key: String, _ parse: (String) throws -> Value) throws -> [Value] {
            try (own[key]?.items ?? []).map { item in
                guard let text = item.string else {
                    throw LabError("x-swarmlab.\(key): each value must be a text; put it in quotes")
                }
                do { return try parse(text) } catch { throw LabError("x-swarmlab.\(key)", cause: error) }
            }
        }
        if probes.isEmpty { probes = try values("probes", ProbeWish.init) }
        if headers.isEmpty { headers = try values("headers", Header.init) }
        if labels.isEmpty { labels = try values("labels", NodeLabel.init) }
        if only.isEmpty { only = try values("only") { $0 } }
        maxOutage = try maxOutage ?? values("max_outage") { try Self.time($0, mayBeZero: true) }.last
        requestTimeout = try requestTimeout ?? values("request_timeout") { try Self.time($0) }.last
        chosenTimeout = try chosenTimeout ?? values("timeout") { try Self.time($0) }.last
        accepted = try (own["accept"]?.items ?? []).map { try Acceptance($0, services: stack.services.map(\.key)) }
    }

    /// - Parameter services: those that keep running.
    func plan(for services: [ServiceOutline], on layout: Layout) throws -> TrialPlan {
        // Any loss of a node may have the longest outage.
        try TrialPlan(
            services: services, layout: layout, only: only, hasFormerRelease: former != nil,
            losesNodesOnce: !isThorough && maxOutage == nil)
    }

    /// Reads a time as people write it.
    package static func time(_ text: String, mayBeZero: Bool = false) throws -> Duration {
        let time = text == "0" ? .zero : Duration(lab: text.lowercased().replacing(",", with: ".").replacing(" ", with: ""))
        guard let time, mayBeZero || time > .zero else { throw LabError("\(text.quoted()) is no time such as 5s or 500ms") }
        return time
    }
}

/// The shell commands with which users bring their own data, load and checks.
package struct UserCommands: Sendable {
    package var write: String?
    package var read: String?
    package var before: String?
    package var during: String?
    package var after: String?

    package init() {}

    var isEmpty: Bool { [write, before, during, after].allSatisfy { $0 == nil } }
}
