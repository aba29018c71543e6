import Basics
import GoFlags
import GoTemplate
import MachineModel

/// A row of `ls`.
public struct MachineListing: Sendable, Equatable {
    public var name: String
    /// `*` for the machine that `DOCKER_HOST` points at, `-` for others, empty if unknown.
    public var active: String
    public var activeHost: Bool
    /// True if `DOCKER_HOST` points at the classic Swarm that this machine manages.
    public private(set) var activeSwarm = false
    /// The driver name given to `create`.
    public var driverName: String
    /// `Running`, `Stopped`, `Paused`, `Saved`, `Stopping`, `Starting`, `Error`, `Timeout` or empty.
    public var state: String
    /// Empty unless the machine is running.
    public var url: String
    /// Name of the classic Swarm's master; empty if the machine is in none.
    public private(set) var swarm = ""
    private var swarmOptions = SwarmOptions()
    /// Each label is `key=value`.
    public var engineLabels: [String]
    /// `v26.1.5`; `Unknown` if the engine was not queried or did not answer; `None` without an engine; empty after a timeout.
    public var dockerVersion: String
    /// A single line.
    public var error: String
    public var responseTime: Duration

    /// A machine that answered.
    /// - Parameters:
    ///   - dockerVersion: the engine's version without `v`; nil if the engine was not queried or did not answer.
    ///   - error: the failure of a query. `Host is not running` is not shown as an error.
    ///   - dockerHost: the value of `DOCKER_HOST`.
    public init(
        name: String, driverName: String, state: String, url: String, dockerVersion: String?, error: String? = nil,
        engineLabels: [String] = [], dockerHost: String?, responseTime: Duration = .zero
    ) {
        self.name = name
        self.driverName = driverName
        self.state = state
        self.url = url
        activeHost = state == "Running" && !url.isEmpty && url == dockerHost
        active = activeHost ? "*" : "-"
        self.engineLabels = engineLabels
        self.dockerVersion = dockerVersion.map { "v\($0.printableLine)" } ?? "Unknown"
        let error = error?.printableLine ?? ""
        self.error = error == "Host is not running" ? "" : error
        self.responseTime = responseTime
    }

    /// Adds the machine's part in a classic Swarm.
    ///
    /// - Parameter master: name of the master; empty if there is none.
    public mutating func setSwarm(_ options: SwarmOptions, master: String, dockerHost: String?) {
        swarmOptions = options
        swarm = options.isMaster ? "\(master) (master)" : master
        guard options.isMaster, state == "Running", let dockerHost, let end = url.lastIndex(of: ":") else { return }
        activeSwarm = dockerHost == "\(url[..<end]):\(options.port)"
        if activeSwarm { active = "* (swarm)" }
    }

    private init(name: String, driverName: String, state: String, error: String, responseTime: Duration) {
        self.init(
            name: name, driverName: driverName, state: state, url: "", dockerVersion: nil, error: error, dockerHost: nil,
            responseTime: responseTime)
        active = ""
        dockerVersion = ""
    }

    /// A machine that did not answer in time.
    public static func timedOut(name: String, driverName: String, after time: Duration) -> MachineListing {
        MachineListing(name: name, driverName: driverName, state: "Timeout", error: "", responseTime: time)
    }

    /// A machine whose configuration cannot be read.
    public static func unreadable(name: String, error: String) -> MachineListing {
        MachineListing(
            name: name, driverName: "not found", state: "Error", error: error.replacing("\n", with: ""), responseTime: .zero)
    }

    /// The fields that templates can use.
    public var value: Value {
        [
            "Name": .string(name), "Active": .string(active), "ActiveHost": .bool(activeHost), "ActiveSwarm": .bool(activeSwarm),
            "DriverName": .string(driverName), "State": .string(state), "URL": .string(url), "Swarm": .string(swarm),
            "SwarmOptions": [
                "IsSwarm": .bool(swarmOptions.isSwarm), "Discovery": .string(swarmOptions.discovery),
                "Master": .bool(swarmOptions.isMaster),
            ],
            "EngineOptions": ["Labels": .strings(engineLabels)], "Error": .string(error), "DockerVersion": .string(dockerVersion),
            "ResponseTime": .string(GoDuration.text(responseTime)),
        ]
    }
}
