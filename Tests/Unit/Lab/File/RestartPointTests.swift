import Testing

@testable import LabFile

struct RestartPointTests {
    private func restartPoint(_ keys: String) throws -> Int? {
        try #require(TopologyReader.read("name: t\nmachines: {a: manager}\n" + keys).topology).restartPoint
    }

    @Test(arguments: [
        "{on: a, run: 'echo secret | docker secret create key -'}",
        "{on: a, run: 'docker node update --label-add db=1 a >/dev/null'}",
        "{on: a, run: 'echo text >>notes'}", "{on: host, run: 'docker build -t app . && lab load app'}",
        "{on: a, run: docker service create nginx, expect: {stdout: {contains: converged}}}",
    ])
    func `steps that only add objects outlast a restart`(step: String) throws {
        #expect(try restartPoint("steps: [\(step), {deploy: compose.yaml}, {on: a, run: ./seed}, {deploy: other.yaml}]") == 2)
    }

    @Test(arguments: [
        "{on: a, run: docker exec db redis-cli set a 1}", "{on: a, run: docker run -d nginx}",
        "{on: a, run: 'echo a >/dev/shm/a'}",
        "{on: a, run: 'echo a >> /run/a'}", "{on: a, run: 'echo $(docker run -d nginx)'}", "{on: a, run: 'cat /dev/zero &'}",
        "{on: a, run: docker service scale web=2}", "{on: a, run: 'echo a | nc db 6379'}", "{fault: {cut: a}}", "{wait: 1s}",
        "{expect: {http: {url: 'http://a/visit', status: 200}}}", "{on: a, run: cat /run/a, files: {/run/a: text}}",
    ])
    func `all other steps are repeated`(step: String) throws {
        #expect(try restartPoint("steps: [{deploy: compose.yaml}, \(step)]") == 1)
    }

    @Test func `a set-up that may leave processes needs new machines`() throws {
        #expect(try restartPoint("setup: [{deploy: compose.yaml}]") == 0)
        #expect(try restartPoint("setup: [{deploy: compose.yaml}, {on: a, run: ./seed}]") == nil)
    }
}
