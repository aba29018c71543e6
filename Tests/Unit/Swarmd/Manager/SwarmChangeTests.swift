import DockerAPI
import SwarmModel
import Testing

@testable import SwarmManager

@Suite struct SwarmChangeTests {
    private func state(_ service: Service?, version: UInt64, secret: TaskData? = nil) -> ClusterState {
        var state = ClusterState()
        if let service { state.services[service.id] = Versioned(service, version: version) }
        if let secret { state.secrets[secret.id] = Versioned(secret, version: version) }
        return state
    }

    private func events(_ old: ClusterState, _ new: ClusterState) -> [String] {
        SwarmChange.between(old, new).map { change in
            let pairs = change.attributes.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
            return "\(change.kind) \(change.action) \(change.id) " + pairs.joined(separator: ",")
        }
    }

    @Test func `a service's creation, updates and removal are events`() {
        let first = Service(
            id: "s1", now: ControlFixture.time,
            spec: ControlFixture.spec("web") {
                $0.mode = ServiceMode(replicated: .init(replicas: 1))
            })
        #expect(events(state(nil, version: 0), state(first, version: 1)) == ["service create s1 name=web"])
        var second = first
        second.spec.mode?.replicated?.replicas = 3
        second.spec.taskTemplate.container?.image = "other"
        #expect(
            events(state(first, version: 1), state(second, version: 2)) == [
                "service update s1 image.new=other,image.old=nginx,name=web,replicas.new=3,replicas.old=1"
            ])
        var third = second
        third.updateStatus = SwarmService.UpdateStatus(state: "updating")
        #expect(
            events(state(second, version: 2), state(third, version: 3)) == ["service update s1 name=web,updatestate.new=updating"]
        )
        var fourth = third
        fourth.updateStatus?.state = "completed"
        #expect(
            events(state(third, version: 3), state(fourth, version: 4)) == [
                "service update s1 name=web,updatestate.new=completed,updatestate.old=updating"
            ])
        // Users see the removal when it is requested, not when the leader completes it.
        var fifth = fourth
        fifth.isRemoved = true
        #expect(events(state(fourth, version: 4), state(fifth, version: 5)) == ["service remove s1 name=web"])
        #expect(events(state(fifth, version: 5), state(nil, version: 6)) == [])
    }

    @Test func `secret events contain the name`() {
        let secret = TaskData(.secret, id: "d1", now: ControlFixture.time, name: "s", labels: [:], data: "eA==")
        var labelled = secret
        labelled.labels = ["a": "b"]
        #expect(
            events(state(nil, version: 0), state(nil, version: 1, secret: secret)) == ["secret create d1 name=s"])
        #expect(
            events(state(nil, version: 1, secret: secret), state(nil, version: 2, secret: labelled)) == [
                "secret update d1 name=s"
            ])
        #expect(events(state(nil, version: 2, secret: labelled), state(nil, version: 3)) == ["secret remove d1 name=s"])
    }
}
