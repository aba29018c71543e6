import LabFile
import Testing

@testable import LabCore

struct SwarmOutlineTests {
    @Test(arguments: ["shop", "2024", "null"]) func `the stored file of a kept swarm describes the same lab`(name: String) throws
    {
        var worker = TopologyMachine(name: "worker-1", role: .worker)
        worker.labels = ["db": "true"]
        let outline = SwarmOutline(name: name, machines: [TopologyMachine(name: "manager-1", role: .manager), worker])
        var read = try #require(TopologyReader.read(try outline.source()).topology)
        for index in read.machines.indices { read.machines[index].line = 1 }
        #expect(String(reflecting: read) == String(reflecting: outline.topology))
    }
}
