import Testing

@testable import LabFile

@Suite struct SolutionVariantTests {
    private func variants(of command: String) -> [String: String] {
        let step = Step(name: "", action: .run(command, on: .machine("m1")))
        let all = SolutionVariant.all(of: step, machines: ["m1", "w1"])
        return Dictionary(uniqueKeysWithValues: all.map { ($0.name, $0.command) })
    }

    @Test func `each option is left out, and each value is changed`() {
        #expect(
            variants(of: "docker service update --detach --force --publish-add 8080:80 web") == [
                "without --force": "docker service update --detach  --publish-add 8080:80 web",
                "without --publish-add 8080:80": "docker service update --detach --force  web",
                "8081:80 for 8080:80": "docker service update --detach --force --publish-add 8081:80 web",
                "8080:81 for 8080:80": "docker service update --detach --force --publish-add 8080:81 web",
                "webx for web": "docker service update --detach --force --publish-add 8080:80 webx",
            ])
    }

    @Test func `another machine is named, and another one runs what is not for the whole swarm`() {
        #expect(variants(of: "docker node promote w1") == ["m1 for w1": "docker node promote m1"])
        #expect(variants(of: "docker swarm leave") == ["on w1": "docker swarm leave"])
    }

    @Test func `each command is skipped, but quotes and substitutions stay whole`() {
        let found = variants(of: "echo 'a; b' && sleep 2\nrm $(ls; ls) \\\n  ${machine.w1.ip}")
        #expect(Set(found.keys) == ["without command 1", "without command 2", "'a; b'x for 'a; b'", "on w1"])
        #expect(found["without command 2"] == "echo 'a; b' && sleep 2\n:")
    }

    @Test func `the lines of a file are left out and changed`() {
        let found = variants(of: "cat >a <<'EOF'\nweb:\n  replicas: 3\nEOF\nsync")
        #expect(Set(found.keys) == ["without replicas: 3", "replicas: 4 for replicas: 3", "without command 2", "on w1"])
        #expect(found["replicas: 4 for replicas: 3"] == "cat >a <<'EOF'\nweb:\n  replicas: 4\nEOF\nsync")
    }

    @Test func `a command on another machine is changed, and not the way there`() {
        #expect(Set(variants(of: "ssh w1 sudo systemctl stop docker").keys) == ["dockerx for docker", "on w1"])
    }

    @Test func `equal changes get distinct names`() {
        #expect(variants(of: "docker node rm a a")["ax for a (2)"] == "docker node rm a ax")
    }

    @Test(arguments: ["", "'", "\\", "a $(", "a <<E", "&&", "a&&", "||a", "# a", "a 99999999999999999999", "a\r\nb", "a;\u{301}"])
    func `any text has an end`(command: String) { #expect(variants(of: command).values.allSatisfy { $0.count < 40 }) }
}
