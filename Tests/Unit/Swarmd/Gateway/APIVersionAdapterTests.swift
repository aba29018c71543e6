import DockerAPI
import Testing

@testable import SwarmGateway

struct APIVersionAdapterTests {
    @Test(arguments: [("1.43", "1.55", 0, 1), ("1.44", "1.55", 0, 0), ("1.43", "1.51", 1, 0), ("1.51", "1.51", 1, 0)])
    func `Docker 29 moves or drops the deprecated networks of a service`(client: String, engine: String, own: Int, ofTasks: Int) {
        var spec = ServiceSpec()
        spec.networks = [NetworkAttachmentConfig(target: "n1")]
        let received = APIVersionAdapter(client, engine: engine).fromClient(spec)
        #expect([received.networks?.count ?? 0, received.taskTemplate.networks?.count ?? 0] == [own, ofTasks])
    }
}
