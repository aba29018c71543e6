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
            """)
        let stack = try folder.stack(environment: ["PWD": folder.url.path])
        let copied = ["shop/conf", "shop/data", "all"].map { "\(folder.url.deletingLastPathComponent().path)/\($0)" }
        let volumes = try #require(stack.root["services", "web", "volumes"]?.items)
        #expect(stack.mounts.map(\.path) == copied)
        #expect(volumes.map { $0["source"]?.string } == copied.map { "/srv/lab" + $0 } + ["data", "/var/run/docker.sock"])
        #expect(volumes.map { $0["read_only"] != nil } == [true, false, false, false, false])
    }
}
