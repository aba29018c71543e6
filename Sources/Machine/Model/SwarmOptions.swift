/// The options for classic Swarm in `config.json`, with docker-machine's defaults.
public struct SwarmOptions: Codable, Sendable, Equatable {
    public var isSwarm = false
    public var address = ""
    public var discovery = ""
    public var isAgent = false
    public var isMaster = false
    public var host = "tcp://0.0.0.0:3376"
    public var image = "swarm:latest"
    public var strategy = "spread"
    /// Seconds; 0 selects Swarm's default.
    public var heartbeat = 0
    public var overcommit = 0.0
    public var arbitraryFlags: [String] = []
    public var arbitraryJoinFlags: [String] = []
    /// docker-machine writes `null` if nothing is set.
    public var environment: [String]?
    public var isExperimental = false

    public init() {}

    enum CodingKeys: String, CodingKey {
        case isSwarm = "IsSwarm"
        case address = "Address"
        case discovery = "Discovery"
        case isAgent = "Agent"
        case isMaster = "Master"
        case host = "Host"
        case image = "Image"
        case strategy = "Strategy"
        case heartbeat = "Heartbeat"
        case overcommit = "Overcommit"
        case arbitraryFlags = "ArbitraryFlags"
        case arbitraryJoinFlags = "ArbitraryJoinFlags"
        case environment = "Env"
        case isExperimental = "IsExperimental"
    }
}

extension SwarmOptions {
    /// Accepts missing members and `null` for empty lists, because docker-machine's versions differ.
    public init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: CodingKeys.self)
        try values.read(.isSwarm, into: &isSwarm)
        try values.read(.address, into: &address)
        try values.read(.discovery, into: &discovery)
        try values.read(.isAgent, into: &isAgent)
        try values.read(.isMaster, into: &isMaster)
        try values.read(.host, into: &host)
        try values.read(.image, into: &image)
        try values.read(.strategy, into: &strategy)
        try values.read(.heartbeat, into: &heartbeat)
        try values.read(.overcommit, into: &overcommit)
        try values.read(.arbitraryFlags, into: &arbitraryFlags)
        try values.read(.arbitraryJoinFlags, into: &arbitraryJoinFlags)
        environment = try values.decodeIfPresent([String].self, forKey: .environment)
        try values.read(.isExperimental, into: &isExperimental)
    }

    /// Writes every member, including `null`.
    public func encode(to encoder: any Encoder) throws {
        var values = encoder.container(keyedBy: CodingKeys.self)
        try values.encode(isSwarm, forKey: .isSwarm)
        try values.encode(address, forKey: .address)
        try values.encode(discovery, forKey: .discovery)
        try values.encode(isAgent, forKey: .isAgent)
        try values.encode(isMaster, forKey: .isMaster)
        try values.encode(host, forKey: .host)
        try values.encode(image, forKey: .image)
        try values.encode(strategy, forKey: .strategy)
        try values.encode(heartbeat, forKey: .heartbeat)
        try values.encode(overcommit, forKey: .overcommit)
        try values.encode(arbitraryFlags, forKey: .arbitraryFlags)
        try values.encode(arbitraryJoinFlags, forKey: .arbitraryJoinFlags)
        try values.encode(environment, forKey: .environment)
        try values.encode(isExperimental, forKey: .isExperimental)
    }
}
