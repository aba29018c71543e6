import LabCompose
import Testing

@testable import LabSurvival

@Suite struct NodeStorageTests {
    private func stack(_ mount: String, options: String) throws -> Stack {
        try Project("services: {a: {image: a, volumes: ['\(mount)']}}\nvolumes: {data: {driver_opts: {\(options)}}}").stack
    }

    private func storage(_ mount: String, options: String = "") throws -> NodeStorage {
        NodeStorage(of: [try stack(mount, options: options)])
    }

    @Test(arguments: ["/srv/db", "/mnt/my data", "/srv/example.org", "/etc/dnsmasq.d", "/home/a/.cache"])
    func `a directory to which a service writes is created`(path: String) throws {
        #expect(try storage("\(path):/data").directories == [path])
        #expect(try storage("data:/data", options: "type: none, o: 'rw,bind', device: \(path)").directories == [path])
    }

    @Test(arguments: [
        "data:/data", "./db:/data", "/srv/site:/site:ro", "/srv/app.conf:/etc/app.conf", "/srv/Caddyfile:/etc/caddy/Caddyfile",
        "/var/run/docker.sock:/socket", "/srv/{{.Task.Slot}}:/data",
    ])
    func `no directory stands in for other mounts`(mount: String) throws {
        let storage = try storage(mount)
        #expect(storage.script == nil && storage.notes.isEmpty)
    }

    @Test func `a file server that the trials write to is named`() throws {
        let options = "type: nfs4, o: addr=192.0.2.1, device: ':/export'"
        #expect(try storage("data:/data", options: options).notes.first?.contains("file server of the volume data") == true)
        #expect(try storage("data:/data:ro", options: options).notes.isEmpty)
    }

    @Test(arguments: [("data:/data", nil, 1), ("data:/data", 3, 3), ("data:/data:ro", nil, nil)] as [(String, Int?, Int?)])
    func `only one swarm writes to a file server`(mount: String, chosen: Int?, swarms: Int?) throws {
        var options = SurvivalOptions()
        options.swarms = chosen
        try options.complete(from: stack(mount, options: "type: cifs, device: //192.0.2.1/export"))
        #expect(options.swarms == swarms)
    }
}
