import LabFile
import Testing

@testable import LabCompose

struct SwarmRulesTests {
    @Test func `all that a swarm refuses is named at once, with its line`() throws {
        let folder = try ComposeFolder(
            """
            services:
              a: {image: x, ports: ['80:80'], networks: [meet.jitsi], secrets: [key_]}
              b: {image: x, ports: [{target: 8080, published: 80}], deploy: {endpoint_mode: dnsrr}}
              c: {image: x, mem_limit: 512, deploy: {mode: global, replicas: 2, placement: {constraints: [node.role = worker]}}}
              wazuh.manager: {image: x}
              \(String(repeating: "z", count: 59)): {image: x}
            networks: {meet.jitsi: , not.used: }
            secrets: {key_: {file: key}}
            """, ["key": "1"])
        let lines = try #require(#expect(throws: LabError.self) { try folder.stack() }).description.nonEmptyLines.dropFirst()
        let expected = [
            ":3: the service \"b\" has endpoint_mode", ":4: the service \"c\" has the mode", "less than 4 MiB",
            "node.role = worker",
            ":5: the service \"wazuh.manager\"", "more than 63", "80/tcp, as a does", "\"meet.jitsi\"", "\"key_\"",
        ]
        #expect(lines.count == expected.count && zip(lines, expected).allSatisfy { $0.contains($1) }, "\(lines)")
    }

    @Test func `a size of shared memory becomes a text, and a comment needs a value before it`() throws {
        let stack = try ComposeFolder("services: {a: {image: x, shm_size: 268435456, env_file: e}}", ["e": "A=   # note"]).stack()
        #expect(stack.services[0].value["shm_size"] == .text("268435456"))
        #expect(stack.services[0].value["environment", "A"] == .text("# note"))
    }
}
