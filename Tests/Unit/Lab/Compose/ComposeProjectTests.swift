import Foundation
import Testing

@testable import LabCompose
@testable import LabFile

struct ComposeProjectTests {
    @Test(arguments: [
        ("$TAG-$$TAG", "2-$TAG"), ("${TAG}", "2"), ("a${EMPTY:-b}c", "abc"), ("a${EMPTY-b}c", "ac"), ("${NONE:-x/y:z}", "x/y:z"),
        ("${TAG:+yes}${NONE:+no}", "yes"), ("${TAG:?set it}", "2"), ("5 $", "5 $"), ("${NONE:-v${EMPTY:-$TAG}}.0", "v2.0"),
        ("$$$$ $$$TAG", "$$ $2"), ("${NONE:-{{.Node.ID}}}", "{{.Node.ID}}"),
    ])
    func `variables are replaced as docker compose does`(text: String, replaced: String) throws {
        var variables = ComposeVariables(["TAG": "2", "EMPTY": ""])
        #expect(try variables.replaced(in: text) == replaced)
        #expect(variables.missing.isEmpty)
    }

    @Test(arguments: ["\n", "\r\n"])
    func `services get their variables from files and from the shell`(lineEnd: String) throws {
        let lines = [
            "\u{FEFF}A=1.2 # newest", "# a comment", "export B = \"a # $A\\n\"", "C=", "", "D='$A", "more'", "E=#fff",
            "USER",
            "OWN=file",
        ]
        let stack = try ComposeFolder(
            """
            services:
              web:
                image: shop:$TAG-$USER$NONE
                env_file: [web.env, {path: none.env, required: false}, {path: raw.env, format: raw}]
                environment: [OWN=own, TAG, UNSET]
            """, [".env": "TAG=3\nUSER=nobody", "web.env": lines.joined(separator: lineEnd), "raw.env": "R=\"$A\""]
        ).stack(environment: ["USER": "anna"])
        #expect(stack.images == ["shop:3-anna"])
        #expect(stack.remarks == ["The variable NONE is not set, so it is empty"])
        #expect(
            stack.root["services", "web", "environment"]?.dictionary.mapValues(\.string) == [
                "A": "1.2", "B": "a # 1.2\n", "C": "", "D": "$A\nmore", "E": "#fff", "USER": "anna", "OWN": "own", "TAG": "3",
                "R": "\"$A\"",
            ])
    }

    @Test func `anchors count like the keys of the service itself`() throws {
        let stack = try ComposeFolder(
            """
            x-app: &app {image: shop, user: app, volumes: ['./conf:/conf']}
            x-other: &other {image: other, hostname: h}
            services:
              web: {user: root, <<: [*app, *other]}
            """
        ).stack()
        #expect(stack.images == ["shop"])
        #expect(stack.mounts.map(\.lastPathComponent) == ["conf"])
        #expect(["user", "hostname"].map { stack.root["services", "web", $0]?.string } == ["root", "h"])
    }

    @Test func `later files override earlier ones`() throws {
        let stack = try ComposeFolder(
            """
            services:
              web:
                image: a
                command: [serve, --fast]
                environment: [A=a, B=b]
                ports: ["80:80", "53:53/udp"]
                volumes: ["./data:/data"]
                dns: 10.0.0.1
                cap_add: [NET_ADMIN]
            """,
            [
                "ci.yaml": """
                services:
                  web:
                    command: [test]
                    environment: {B: c}
                    ports: ["80:8080", "53:53"]
                    volumes: ["data:/data"]
                    dns: !reset null
                    cap_add: !override [CHOWN]
                """, "volumes.yaml": "volumes: {data: }",
            ]
        ).stack(with: ["ci.yaml", "volumes.yaml"])
        let expected = """
            services:
              web:
                image: a
                command: [test]
                environment: {A: a, B: c}
                ports: ["53:53/udp", "80:8080", "53:53"]
                volumes: [{type: volume, source: data, target: /data}]
                cap_add: [CHOWN]
            volumes: {data: }
            """
        #expect(try stack.root == ComposeFolder.value(expected))
        #expect(stack.mounts.isEmpty)
    }

    @Test func `extended and included files keep their own folders`() throws {
        let folder = try ComposeFolder(
            """
            include: [db/compose.yaml]
            services:
              web: {extends: {file: common/base.yaml, service: app}, environment: {B: web}}
              admin: {extends: web, image: admin}
            """,
            [
                "common/base.yaml": "services: {app: {image: app, environment: [A=a, B=b], volumes: ['./conf:/conf']}}",
                "db/compose.yaml": "services: {db: {image: 'db:$VERSION', volumes: ['./init:/init']}}", "db/.env": "VERSION=16",
            ])
        let stack = try folder.stack()
        #expect(stack.images == ["admin", "app", "db:16"])
        #expect(Set(stack.mounts.map(\.path)) == ["\(folder.url.path)/common/conf", "\(folder.url.path)/db/init"])
        #expect(stack.root["services", "admin", "environment"] == .mapping(["A": .text("a"), "B": .text("web")]))
    }

    @Test func `a file that many services extend is read once`() throws {
        // A project may read at most 1000 files.
        let services = (0...1000).map { "  s\($0): {extends: {file: base.yaml, service: app}}" }.joined(separator: "\n")
        #expect(try ComposeFolder("services:\n\(services)", ["base.yaml": "services: {app: {image: a}}"]).stack().images == ["a"])
    }

    @Test func `later documents override earlier ones`() throws {
        let folder = try ComposeFolder("services: {a: {image: a}, b: {image: b}}\n---\nservices: {b: {image: c}}\n---\n")
        #expect(try folder.stack().images == ["a", "c"])
    }

    @Test(arguments: [("", ["a"]), ("debug, tools", ["a", "b"]), ("*", ["a", "b"])])
    func `profiles choose services`(profiles: String, images: [String]) throws {
        let folder = try ComposeFolder("services: {web: {image: a}, tool: {image: b, profiles: [tools]}}")
        #expect(try folder.stack(environment: ["COMPOSE_PROFILES": profiles]).images == images)
    }

    @Test(arguments: [
        ("name: lab", "no Compose file"), ("services: {web: {}}", "neither \"image\" nor \"build\""),
        ("services: {web: {extends: b}}", "no service \"b\""), ("services: {a: {extends: b}, b: {extends: a}}", "extends itself"),
        ("include: [a.yaml]", "there is no file"), ("include: [compose.yaml]", "includes itself"),
        ("services:\n  web: {image: '${TAG:?name one}'}", "compose.yaml:2: the variable TAG is required (name one)"),
        ("services: {web: {image: '${TAG'}}", "no valid variable"), ("services: {web: {image: a, env_file: a.env}}", "a.env"),
        ("services: {web: {image: a, secrets: [s]}}\nsecrets: {s: {environment: S}}", "needs the variable S"),
        ("services: {web: {image: a, secrets: [s]}}\nsecrets: {s: {file: /dev/zero}}", "more than 1 MiB"),
        ("services: {a: {image: a, depends_on: [dbb]}, db: {image: b}}", "did you mean \"db\"?"),
        ("services: {a: {image: a, depends_on: [b]}, b: {image: b, profiles: [p]}}", "whose profile is off"),
        ("services: {a: {image: a, links: ['b:x']}, b: {image: b, depends_on: [a]}}", "form a circle"),
        ("services: {a: {image: a, env_file: compose.yaml}}\nx-a: >\n  DB PASSWORD=secret", "\"DB PASSWORD\" is no name"),
        (
            "services: {a: {image: a, deploy: {replica: 2}}}",
            "services.a.deploy has no key \"replica\"; did you mean \"replicas\"?"
        ),
        ("services: {a: {image: a, deploy: {replicas: many}}}", "must be a whole number"),
        ("services: {a: {image: a, ports: '80:80'}}", "must be a list"),
        ("services: {a: {image: a, ports: ['70000:80']}}", "must be a port"),
        ("services: {a: {image: a, user: 1000}}", "put it in quotes"),
        ("services: {a: {image: a, stop_grace_period: '5'}}", "must be a time"),
        ("services: {a: {image: a, networks: [n]}}", "not among the \"networks\""),
        ("services: {a: {image: a, volumes: ['v:/v']}}", "not among the \"volumes\""),
        ("services: {a: {image: a, healthcheck: {test: [curl]}}}", "does not begin with CMD"),
        ("services: {a: {image: a, command: \"echo 'open\"}}", "quote without its end"),
        ("services: {a: {image: a, scale: 1, deploy: {replicas: 2}}}", "different values"),
        ("x-a: &a \(String(repeating: "a", count: 50000))\nx-b: [\(String(repeating: "*a,", count: 50))]", "MiB of text"),
        ("services: " + String(repeating: "[", count: 100), "levels deep"),
    ])
    func `a mistake is refused with its reason`(text: String, reason: String) throws {
        let error = #expect(throws: LabError.self) { try ComposeFolder(text).stack() }
        #expect(error?.description.contains(reason) == true, "\(error?.description ?? "")")
    }
}
