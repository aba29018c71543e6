import DockerAPI
import SwarmModel
import Testing

@testable import SwarmAgent

@Suite
struct TaskStateMachineTests {
    private static func machine(_ state: TaskState, desired: TaskState) -> TaskStateMachine {
        TaskStateMachine(
            TaskRecord.Status(state: state, timestamp: Timestamp(nanoseconds: 0), message: ""), desired: desired,
            now: { Timestamp(nanoseconds: 1) })
    }

    @Test
    func `the state never moves backwards`() {
        let events: [TaskStateMachine.Event] = [
            .created(container: "c"), .starting(container: "c", pid: 1),
            .running(container: "c", pid: 1, ports: nil), .exited(container: "c", code: 0, cause: nil),
            .exited(container: "c", code: 1, cause: nil), .failed("x"), .stopped(container: "c", code: 143),
        ]
        for desired in [TaskState.ready, .running, .complete, .shutdown, .remove] {
            for seed in 0..<7 * 7 * 7 * 7 {
                var machine = Self.machine(.assigned, desired: desired)
                var rest = seed
                for _ in 0..<4 {
                    let before = machine.status
                    machine.handle(events[rest % 7])
                    rest /= 7
                    #expect(machine.status.state >= before.state)
                    if before.state.isTerminal {
                        #expect(machine.status.state == before.state && machine.status.error == before.error)
                    }
                    let state = machine.status.state
                    let action = machine.advance()
                    #expect(machine.status.state >= state)
                    #expect(
                        (action == .wait)
                            == (machine.status.state.isTerminal || desired == .ready && machine.status.state == .ready))
                }
            }
        }
    }

    @Test
    func `each step sets state and message`() {
        var machine = Self.machine(.assigned, desired: .running)
        #expect(machine.advance() == .prepare)
        #expect(machine.status.state == .preparing && machine.status.message == "preparing")
        machine.handle(.created(container: "c"))
        #expect(machine.status.state == .ready && machine.status.message == "prepared")
        #expect(machine.advance() == .start)
        #expect(machine.status.message == "starting")
        machine.handle(.running(container: "c", pid: 7, ports: nil))
        #expect(machine.advance() == .watch)
        #expect(machine.status.message == "started" && machine.status.container?.pid == 7)
        machine.handle(.exited(container: "c", code: 137, cause: "out of memory"))
        #expect(machine.status.state == .failed && machine.status.message == "started")
        #expect(machine.status.error == "task: non-zero exit (137): out of memory")
    }
}
