import LabFile
import Testing

@testable import LabCore

struct SwarmOutlineTests {
    @Test(arguments: ["shop", "2024", "null"]) func `the stored file of a kept swarm describes the same lab`(name: String) throws
    {
        let outline = SwarmOutline(name: name, managers: 3, workers: 11)
        var read = try #require(TopologyReader.read(try outline.source()).topology)
        for index in read.machines.indices { read.machines[index].line = 1 }
        #expect(String(reflecting: read) == String(reflecting: outline.topology))
    }
}
