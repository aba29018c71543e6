/// A kind of server whose writes are checked without options.
enum Database: String, Sendable, CaseIterable {
    case postgres, mysql, redis, mongo

    /// Recognizes the name of a server's program.
    init?(program: String) {
        guard let kind = Self.allCases.first(where: { $0.programs.contains(program) }) else { return nil }
        self = kind
    }

    /// Recognizes the server that a survey has seen. Before that, it recognizes an image by its last name, unless the service runs
    /// another program of it, such as a backup.
    init?(_ service: ServiceOutline) {
        let guess = service.runsOwnServer ? Self.allCases.first { $0.images.contains(service.imageName) } : nil
        guard let kind = service.server.map(\.database) ?? guess else { return nil }
        self = kind
    }

    var programs: [String] {
        switch self {
        case .postgres: ["postgres", "postmaster"]
        case .mysql: ["mysqld", "mariadbd"]
        case .redis: ["redis-server", "valkey-server"]
        case .mongo: ["mongod"]
        }
    }

    private var images: [String] {
        switch self {
        case .postgres: ["postgres", "postgresql", "postgis", "pgvector", "timescaledb", "timescaledb-ha"]
        case .mysql: ["mysql", "mariadb"]
        case .redis: ["redis", "valkey"]
        case .mongo: ["mongo", "mongodb"]
        }
    }

    var port: Int {
        switch self {
        case .postgres: 5432
        case .mysql: 3306
        case .redis: 6379
        case .mongo: 27017
        }
    }

    /// The settings with which the server has a write on its disk before it acknowledges it.
    var durability: String {
        switch self {
        case .postgres: "PostgreSQL needs fsync=on and synchronous_commit=on"
        case .mysql: "MySQL and MariaDB need InnoDB with innodb_flush_log_at_trx_commit=1, and with a binary log sync_binlog=1"
        case .redis:
            "Redis and Valkey need --appendonly yes --appendfsync always. "
                + "Run CONFIG SET appendonly yes on a server with data first, or it starts empty"
        case .mongo: "MongoDB needs clients that write with {j: true}, or a replica set with {w: majority}"
        }
    }

    /// Returns the first setting with which a server acknowledges a write before it is synced, as `name=value`.
    ///
    /// - Parameter lines: names, each followed by its value.
    static func lateSync(in lines: [String]) -> String? {
        let late: Set = [
            "fsync=off", "synchronous_commit=off", "innodb_flush_log_at_trx_commit=0", "innodb_flush_log_at_trx_commit=2",
            "appendonly=no", "appendfsync=everysec", "appendfsync=no", "replication=off", "w=1",
        ]
        return zip(lines, lines.dropFirst()).map { "\($0)=\($1)" }.first {
            late.contains($0) || $0.hasPrefix("sync_binlog=") && $0 != "sync_binlog=1"
        }
    }

    /// Returns the folder with the data of a service; nil if a configuration file or another vendor's image chooses it.
    func folder(of service: ServiceOutline) -> String? {
        if let seen = service.server?.folder { return seen }
        let option = #/(?:--(?:dir|datadir|dbpath)|data_directory|\s-D)[= ]['"]?(\/[\w.\/-]*\w)\/?(?:$|[\s'";])/#
        if let chosen = service.commandText.firstMatch(of: option) { return String(chosen.1) }
        let isMoved = service.commandText.contains(#/--(dir|datadir|dbpath|config|defaults-file)\b|\.conf\b|data_directory|-D /#)
        guard !isMoved, Self.publishers.contains(service.publisher), service.imageName != "timescaledb-ha" else { return nil }
        return self == .postgres ? service["environment.PGDATA"] ?? Self.postgresFolder(of: service) : volume
    }

    /// The publishers whose images keep their data where the official ones do.
    private static let publishers = ["library", "pgvector", "postgis", "timescale", "valkey"]

    /// The volume of PostgreSQL from version 18 on, with a folder for each version.
    static let postgresHome = "/var/lib/postgresql"

    private static func postgresFolder(of service: ServiceOutline) -> String {
        let tag = service["image"]?.prefix { $0 != "@" }.firstMatch(of: #/:([^\/:]*)$/#)?.1 ?? ""
        let version = (tag.firstMatch(of: #/pg(\d+)/#) ?? tag.prefixMatch(of: #/(\d+)/#)).flatMap { Int($0.1) }
        if let version, version < 18 { return postgres.volume }
        // A tag without a version is at least 18, which refuses to start with a volume at the former place.
        let own = service.writablePaths.first { path in
            guard path.hasPrefix(postgresHome),
                let match = path.dropFirst(postgresHome.count).wholeMatch(of: #/\/(\d+)(?:\/docker)?/#)
            else { return false }
            return version == nil || Int(match.1) == version
        }
        return own ?? postgresHome
    }

    /// The volume of the official image. It hides that part of a mount around it.
    var volume: String {
        switch self {
        case .postgres: "/var/lib/postgresql/data"
        case .mysql: "/var/lib/mysql"
        case .redis: "/data"
        case .mongo: "/data/db"
        }
    }
}
