import SwarmModel

/// The used part of `GET /containers/{id}/json`.
struct ContainerInspection: Decodable, Sendable, Equatable {
    var id: String
    /// With a leading slash.
    var name: String?
    var state: State
    var config: Config
    var host: Host?
    var networkSettings: NetworkSettings?

    /// Returns the endpoint that has an address, or will have it once the container runs.
    func endpoint(requesting address: String?) -> Endpoint? {
        networkSettings?.networks?.values.first { address != nil && $0?.requested?.address == address } ?? nil
    }

    struct State: Decodable, Sendable, Equatable {
        /// `created`, `running`, `paused`, `restarting`, `removing`, `exited` or `dead`.
        var status: String
        var pid: Int
        var exitCode: Int
        /// The reason if the container could not be started.
        var error: String
        var wasKilledForMemory: Bool?
        var health: Health?
        /// No `Timestamp`, because the year is 1 before the first exit.
        var finishedAt: String?

        enum CodingKeys: String, CodingKey {
            case status = "Status"
            case pid = "Pid"
            case exitCode = "ExitCode"
            case error = "Error"
            case wasKilledForMemory = "OOMKilled"
            case health = "Health"
            case finishedAt = "FinishedAt"
        }
    }

    struct Health: Decodable, Sendable, Equatable {
        /// `none`, `starting`, `healthy` or `unhealthy`.
        var status: String

        enum CodingKeys: String, CodingKey {
            case status = "Status"
        }
    }

    struct Config: Decodable, Sendable, Equatable {
        var labels: [String: String]?

        enum CodingKeys: String, CodingKey {
            case labels = "Labels"
        }
    }

    struct Host: Decodable, Sendable, Equatable {
        var nameservers: [String]?

        enum CodingKeys: String, CodingKey { case nameservers = "Dns" }
    }

    struct NetworkSettings: Decodable, Sendable, Equatable {
        /// Bindings by port, such as `80/tcp`.
        var ports: [String: [Binding]?]?
        /// By the network's name.
        var networks: [String: Endpoint?]?
        /// The file of the network namespace; empty while the container does not run.
        var namespace: String?

        enum CodingKeys: String, CodingKey {
            case ports = "Ports"
            case networks = "Networks"
            case namespace = "SandboxKey"
        }
    }

    /// A container's place in a network. `address` and `mac` are empty while the container does not run.
    struct Endpoint: Decodable, Sendable, Equatable {
        var address: String?
        var mac: String?
        var links: [String]?
        var requested: Requested?

        struct Requested: Decodable, Sendable, Equatable {
            var address: String?
            enum CodingKeys: String, CodingKey { case address = "IPv4Address" }
        }

        enum CodingKeys: String, CodingKey {
            case address = "IPAddress"
            case mac = "MacAddress"
            case links = "Links"
            case requested = "IPAMConfig"
        }
    }

    struct Binding: Decodable, Sendable, Equatable {
        var hostPort: String

        enum CodingKeys: String, CodingKey {
            case hostPort = "HostPort"
        }
    }

    enum CodingKeys: String, CodingKey {
        case id = "Id"
        case name = "Name"
        case state = "State"
        case config = "Config"
        case host = "HostConfig"
        case networkSettings = "NetworkSettings"
    }
}

/// The used part of a `GET /containers/json` entry.
struct ContainerSummary: Decodable, Sendable, Equatable {
    var id: String
    var names: [String]?
    /// See `ContainerInspection.State.status`.
    var state: String
    var labels: [String: String]?

    var taskID: String { labels?[TaskLabels.taskID] ?? "" }
    var hasTaskName: Bool { TaskLabels.areOwn(names: names ?? []) { labels?[$0] } }

    enum CodingKeys: String, CodingKey {
        case id = "Id"
        case names = "Names"
        case state = "State"
        case labels = "Labels"
    }
}
