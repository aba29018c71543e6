import Testing

@testable import LabFile

@Suite struct CommandOutlineTests {
    @Test(arguments: [
        ("sed -i s/a/b/ f && docker stack deploy -c f s", true), ("echo a | docker secret create s -", true),
        ("cat >>f <<'EOF'\nreboot\nEOF", true), ("echo a | sudo tee /f", false), ("docker swarm leave", false),
        ("for n in a b; do ssh $n reboot; done", false), ("docker service rm a; docker rm b", false),
    ])
    func `only some commands can be taken back in place`(script: String, isPossible: Bool) {
        #expect(CommandOutline(script).changesOnlyObjectsAndFiles == isPossible)
    }
}
