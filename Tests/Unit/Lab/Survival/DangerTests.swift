import Testing

@testable import LabSurvival

@Suite struct DangerTests {
    @Test(arguments: [
        ("appendonly yes appendfsync everysec", "appendfsync=everysec"), ("appendonly no appendfsync always", "appendonly=no"),
        ("fsync on synchronous_commit off", "synchronous_commit=off"), ("fsync on synchronous_commit local", nil),
        ("sync_binlog 0", "sync_binlog=0"), ("sync_binlog 1", nil), ("", nil),
    ])
    func `the settings of a server show whether it syncs late`(output: String, late: String?) {
        #expect(Database.lateSync(in: output.split(separator: " ").map(String.init)) == late)
    }

    /// Returns the keys of the dangers, with `!` for a fatal one.
    private func dangers(_ services: String, volume: String = "") throws -> String {
        let project = try Project("services: {\(services)}\nvolumes: {data: {\(volume)}}")
        return Danger.all(in: project.stack).map { "\($0.service):\($0.key)\($0.isFatal ? "!" : "")" }.joined(separator: " ")
    }

    private static let first = "deploy: {update_config: {order: start-first}}"

    @Test(arguments: [
        ("image: postgres:15, volumes: ['data:/var/lib/postgresql/data'], \(first)", "a:deploy.update_config.order!"),
        ("image: postgres:18, volumes: ['data:/var/lib/postgresql/18/docker']", ""),
        ("image: postgres:18, volumes: ['data:/var/lib/postgresql'], \(first)", "a:deploy.update_config.order!"),
        ("image: postgres, volumes: ['data:/var/lib/postgresql'], \(first)", "a:deploy.update_config.order!"),
        ("image: redis, command: --dir /srv, volumes: ['/tmp/redis:/srv'], \(first)", "a:deploy.update_config.order!"),
        ("image: redis, command: redis-server /r.conf, volumes: ['data:/data'], \(first)", "a:deploy.update_config.order!"),
        ("image: bitnami/redis, volumes: ['data:/bitnami/redis/data'], \(first)", "a:deploy.update_config.order"),
        (
            "image: 'r.example.org:5000/x/mariadb', volumes: ['/srv/db:/var/lib/mysql/'], deploy: {replicas: 2}",
            "a:deploy.replicas!"
        ),
        ("image: shop, volumes: ['data:/uploads'], \(first)", "a:deploy.update_config.order"),
        ("image: shop, volumes: ['data:/uploads'], deploy: {replicas: 2}", "a:deploy.replicas"),
        (
            "image: shop, volumes: ['data:/uploads'], deploy: {replicas: 2, update_config: {order: start-first}}",
            "a:deploy.replicas"
        ),
        ("image: shop, volumes: ['data:/uploads'], deploy: {replicas: 2, placement: {constraints: [node.labels.a == b]}}", ""),
        ("image: shop, volumes: ['data:/uploads:ro', './html:/html'], deploy: {replicas: 2}", ""),
        ("image: shop, volumes: ['data:/uploads'], deploy: {mode: global}", ""),
    ])
    func `two writers on a volume are a danger, and fatal for a database`(service: String, expected: String) throws {
        #expect(try dangers("a: {\(service)}") == expected)
    }

    @Test func `the running server replaces the guess from the name of its image`() throws {
        let stack = try Project(
            """
            services:
              a: {image: 'postgres:15', volumes: ['a:/var/lib/postgresql']}
              b: {image: acme/store}
            volumes: {a: }
            """
        ).stack
        let kept = ObservedServer(database: .postgres, folder: "/var/lib/postgresql/data", isInNamedMount: true)
        let lost = ObservedServer(database: .redis, folder: "/data", isInNamedMount: false)
        #expect(Danger.all(in: stack).map(\.service) == ["a"])
        #expect(Danger.all(in: stack, servers: ["a": kept, "b": lost]).map(\.service) == ["b"])
        #expect(Danger.all(in: stack, servers: ["a": ObservedServer()]).isEmpty)
    }

    @Test func `a volume for each replica, and a file server, have no second writer`() throws {
        let replicas = "volumes: ['data:/data'], deploy: {replicas: 3}"
        #expect(try dangers("a: {image: redis, \(replicas)}", volume: "name: 'data-{{.Task.Slot}}'") == "")
        #expect(try dangers("a: {image: shop, \(replicas)}", volume: "driver_opts: {type: nfs, device: ':/srv'}") == "")
        #expect(try dangers("a: {image: redis, \(replicas)}", volume: "driver_opts: {type: nfs}") == "a:deploy.replicas!")
    }

    @Test(arguments: [
        ("image: redis:7, volumes: ['data:/var/lib/redis']", true), ("image: mongo, volumes: ['data:/data']", true),
        ("image: postgres:15-alpine, volumes: ['data:/var/lib/postgresql']", true),
        ("image: mysql, volumes: [/var/lib/mysql]", true),
        ("image: postgres:15, environment: [PGDATA=/srv/pg/15], volumes: ['data:/srv/pg']", false),
        ("image: postgres, volumes: ['data:/var/lib/postgresql']", false), ("image: redis, command: --dir /srv", true),
        ("image: postgres", true), ("image: postgres:alpine, volumes: ['data:/var/lib/postgres/data']", true),
        ("image: postgres, volumes: ['data:/var/lib/postgresql/data']", true),
        ("image: kartoza/postgis:16-3.4, volumes: ['data:/var/lib/postgresql']", false),
        ("image: postgres:18, volumes: ['data:/var/lib/postgresql/data']", true),
        ("image: postgres, volumes: ['/srv/server.crt:/var/lib/postgresql/server.crt']", true),
        ("image: postgres, volumes: ['data:/var/lib/postgresql/18/docker']", false),
        ("image: postgres:19, volumes: ['data:/var/lib/postgresql/18/docker']", true),
        ("image: pgvector/pgvector:0.8.1-pg18, volumes: ['data:/var/lib/postgresql']", false),
        ("image: lscr.io/linuxserver/mariadb, volumes: ['data:/config']", false),
        ("image: mysql, command: --datadir=/srv/db/, volumes: ['data:/srv/db']", false),
        ("image: mongo, command: --dbpath /srv, volumes: ['data:/data/db']", true),
        ("image: redis, command: redis-server /etc/redis.conf", false),
        ("image: postgres:15, command: pg_dump -h db -U postgres", false), ("image: redis, command: --replicaof a 6379", false),
    ])
    func `the data of a database have to be in its volume`(service: String, isDanger: Bool) throws {
        #expect(try dangers("a: {\(service)}") == (isDanger ? "a:volumes" : ""))
    }

    @Test(arguments: [
        ("node.labels.db == a", "'data:/data'", "", "b:volumes!"), ("", "'data:/data'", "", "b:volumes!"),
        ("node.role == manager", "'data:/data'", "", "b:volumes"), ("node.labels.db != a", "'data:/data'", "", ""),
        ("", "'data:/data:ro'", "", "b:volumes"), ("node.labels.db == a", "'data:/data:ro'", "", ""),
        ("node.hostname == one", "'data:/data'", "", "b:volumes"), ("node.labels.DB == b", "'data:/data'", "", "b:volumes"),
        ("node.labels.db == b", "'data:/data'", "", ""), ("node.labels.db == a", "'data:/data'", "--dir /data/b", ""),
        ("node.labels.db == a", "{type: volume, source: data, target: /data, volume: {subpath: b}}", "", ""),
    ])
    func `two databases must not meet on the same files`(constraint: String, mount: String, option: String, expected: String)
        throws
    {
        let services = """
            a: {image: redis, volumes: ['data:/data'], deploy: {placement: {constraints: [node.labels.db == a]}}}, \
            b: {image: redis, command: redis-server \(option), volumes: [\(mount)], deploy: {placement: {constraints: [\(constraint)]}}}
            """
        #expect(try dangers(services) == expected)
    }

    @Test func `databases on different nodes meet on a file server`() throws {
        let services = ["a", "b"].map {
            "\($0): {image: redis, volumes: ['data:/data'], deploy: {placement: {constraints: [node.hostname == \($0)]}}}"
        }
        #expect(try dangers(services.joined(separator: ", "), volume: "driver_opts: {type: nfs}") == "b:volumes!")
    }

    @Test(arguments: [("", "node.role == manager", true), ("node.labels.db == yes", "node.labels.db==yes", false)])
    func `a reader has to be on the node of its writer`(one: String, other: String, isDanger: Bool) throws {
        func place(_ constraint: String) -> String { "deploy: {placement: {constraints: [\(constraint)]}}" }
        let services =
            "a: {image: x, volumes: ['data:/a:ro'], \(place(one))}, b: {image: y, volumes: ['data:/b'], \(place(other))}"
        #expect(try dangers(services) == (isDanger ? "a:volumes" : ""))
    }
}
