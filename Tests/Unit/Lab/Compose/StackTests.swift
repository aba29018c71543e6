import Foundation
import Testing

@testable import LabCompose

struct StackTests {
    @Test func `keys that stacks do not have are converted, or left out and named`() throws {
        let stack = try ComposeFolder(
            """
            version: "2.4"
            name: My_Shop
            services:
              web:
                build: {context: .}
                mem_limit: 64m
                cpus: 0.5
                scale: ${REPLICAS:-2}
                platform: linux/amd64
                depends_on: {migrate: {condition: service_completed_successfully}}
                environment: {DEBUG: true, VERSION: 1.10, PRICE: 5$$US}
                ports: [{target: 80, published: "80", host_ip: 127.0.0.1, name: web}]
              migrate: {image: b}
            networks: {default: {driver: bridge}, proxy: {external: "true", name: "${NET:-front}"}}
            """
        ).stack()
        let expected = """
            services:
              web:
                image: my_shop-web
                deploy: {replicas: 2, resources: {limits: {memory: 64m, cpus: "0.5"}}}
                environment: {DEBUG: "true", VERSION: "1.10", PRICE: 5$$US}
                ports: [{target: 80, published: 80}]
              migrate: {image: b, deploy: {restart_policy: {condition: on-failure}}}
            networks: {default: {driver: overlay}, proxy: {external: true, name: front}}
            """
        #expect(try ComposeFolder.value(stack.text()) == ComposeFolder.value(expected))
        #expect(
            stack.remarks == [
                "web: a swarm starts all services at once, without waiting for \"depends_on\"",
                "web: a swarm ignores \"platform\"",
                "web: a swarm ignores \"ports.host_ip\"",
            ])
        #expect(stack.name == "my-shop")
        #expect(stack.externalNetworks == ["front"])
    }

    @Test(
        arguments: [
            ("entrypoint: [], command: [sleep, infinity]", "entrypoint: [sleep, 'infinity']", nil),
            ("entrypoint: ''", "", "empty \"entrypoint\""),
            (
                "ports: ['127.0.0.1:8080:80', '[::1]:8080:80', '8080:80/UDP']", "ports: ['8080:80', '8080:80/udp']",
                "published only once"
            ),
            ("ports: [{target: 80, published: 8000-8002}]", "ports: [{target: 80, published: 8000}]", "only the first port"),
            ("deploy: {x-team: shop, replicas: 1}", "deploy: {replicas: 1}", nil),
            ("secrets: [{source: s, mode: '440'}]", "secrets: [{source: s, mode: 0440}]", nil),
            (
                "deploy: {restart_policy: {condition: always, delay: 1d}}",
                "deploy: {restart_policy: {condition: any, delay: 24.0h}}", nil
            ),
            ("cap_add: [A, A], init: yes", "cap_add: [A], init: true", nil),
            ("volumes: ['/opt/d:/d']", "volumes: [{type: bind, source: /opt/d, target: /d}]", "/opt/d is outside of the project"),
        ] as [(String, String, String?)])
    func `what Compose accepts is converted, or named`(keys: String, converted: String, remark: String?) throws {
        let stack = try ComposeFolder("services: {a: {image: a, \(keys)}}\nsecrets: {s: {external: true}}").stack()
        let expected = try ComposeFolder.value("{image: a, \(converted)}")
        #expect(try ComposeFolder.value(stack.text())["services", "a"] == expected)
        #expect(remark.map { stack.remarks.joined().contains($0) } ?? stack.remarks.isEmpty, "\(stack.remarks)")
    }

    @Test func `a network keeps its IPv4 subnet`() throws {
        let stack = try ComposeFolder(
            "services: {a: {image: a}}\nnetworks: {default: {ipam: {config: [{subnet: 'fd00::/64'}, {subnet: 10.55.0.0/24}]}}}"
        ).stack()
        #expect(stack.root["networks", "default", "ipam", "config"] == .list([.mapping(["subnet": .text("10.55.0.0/24")])]))
        #expect(stack.remarks == ["network default: only one IPv4 subnet is used"])
    }

    @Test func `links, volumes and neighbours of the project are copied, too`() throws {
        let folder = try ComposeFolder(
            """
            services: {a: {image: a, volumes: ['./conf:/c', '${PWD}/../shared:/s', 'data:/d']}}
            volumes: {data: {driver_opts: {type: none, o: bind, device: ./data}}}
            """, ["conf.prod/f": ""])
        try FileManager.default.createSymbolicLink(atPath: folder.url.path + "/conf", withDestinationPath: "conf.prod")
        let stack = try folder.stack(environment: ["PWD": folder.url.path])
        #expect(stack.mounts.map(\.lastPathComponent) == ["conf.prod", "shared", "data"])
        #expect(
            stack.root["volumes", "data", "driver_opts"]?.entries.map(\.value.string) == [
                "/srv/lab\(folder.url.path)/data", "bind", "none",
            ])
    }

    @Test func `configs and secrets become files`() throws {
        let stack = try ComposeFolder(
            """
            services: {web: {image: a, configs: [motd], secrets: [token, {source: key}, outer]}}
            configs: {motd: {content: hello $COMPOSE_PROJECT_NAME}, unused: {file: missing}}
            secrets: {token: {environment: TOKEN}, key: {file: ./key.pem}, outer: {external: true}}
            """, ["key.pem": "$key"]
        ).stack(environment: ["TOKEN": "sesame"])
        for (kind, name, content) in [
            ("configs", "motd", "hello shop"), ("secrets", "token", "sesame"), ("secrets", "key", "$key"),
        ] {
            let file = try #require(stack.root[kind, name, "file"]?.string)
            #expect(stack.attachments[file] == Data(content.utf8))
        }
        #expect(stack.attachments.count == 3)
        #expect(try !stack.text().contains("sesame"))
    }

    @Test func `services mount copies of what comes with the file`() throws {
        let folder = try ComposeFolder(
            """
            services:
              web:
                image: a
                volumes:
                  - ./conf/:/etc/web:ro,z
                  - ${PWD}/data:/data
                  - {type: bind, source: ../all, target: /all}
                  - data:/var/lib/web
                  - /var/run/docker.sock:/var/run/docker.sock
            volumes: {data: }
            """)
        let stack = try folder.stack(environment: ["PWD": folder.url.path])
        let copied = ["shop/conf", "shop/data", "all"].map { "\(folder.url.deletingLastPathComponent().path)/\($0)" }
        let volumes = try #require(stack.root["services", "web", "volumes"]?.items)
        #expect(stack.mounts.map(\.path) == copied)
        #expect(volumes.map { $0["source"]?.string } == copied.map { "/srv/lab" + $0 } + ["data", "/var/run/docker.sock"])
        #expect(volumes.map { $0["read_only"] != nil } == [true, false, false, false, false])
    }
}
