import DockerAPI
import Foundation
import LabCore
import LabFile

/// The values in ``PageState``, as the page reads them.
enum PageEntries {
    struct Lab: Encodable {
        var name: String
        var isLight: Bool
        var language: String
        /// The lesson's languages.
        var languages: [String]
        var terminals: [String]
    }

    struct Machine: Encodable {
        var name: String
        var order: Int
        var role: String
        var state: String
        var address: String
        var isLeader: Bool
        /// `ready`, `down` and so on; nil outside of a swarm.
        var node: String?
        var availability: String?
        var reachability: String?
        var labels: [String]

        init(_ live: LiveLab.Machine, order: Int) {
            name = live.name
            self.order = order
            role = live.role.rawValue
            state = live.machine?.stateName ?? "Not created"
            address = live.machine?.address ?? ""
            let node = live.node
            isLeader = node?.isLeader ?? false
            self.node = node?.status.state
            availability = node?.spec.availability
            reachability = node?.managerStatus?.reachability
            labels = node?.labelTexts ?? []
        }
    }

    struct Service: Encodable {
        var name: String
        var image: String
        /// Nil for global services and jobs.
        var replicas: UInt64?
        var ports: [String]
        var update: String?

        init(_ service: SwarmService) {
            name = service.spec.name ?? ""
            image = String((service.spec.taskTemplate.container?.image ?? "").prefix { $0 != "@" })
            replicas = service.spec.mode?.replicated.map { $0.replicas ?? 1 }
            ports = (service.endpoint?.ports ?? []).map { "\($0.published ?? 0)→\($0.target ?? 0)/\($0.transport ?? "tcp")" }
            update = service.updateStatus?.state
        }
    }

    struct Task: Encodable {
        var service: String
        var slot: Int?
        var machine: String?
        var state: String
        var desired: String
        /// Why the task failed, or waits.
        var error: String?
        /// Milliseconds since 1970.
        var since: Int64

        init(_ task: SwarmTask, machine: String?) {
            service = task.serviceID ?? ""
            slot = task.slot.flatMap { $0 > 0 ? $0 : nil }
            self.machine = machine
            state = task.status.state
            desired = task.desiredState
            error = task.status.error
            since = (task.status.timestamp?.nanoseconds ?? 0) / 1_000_000
        }
    }

    /// An answer at a published port, as a short array: time, duration, task.
    struct Answer: Encodable {
        var time: Int64
        /// Nil without an answer.
        var milliseconds: Int?
        var task: String?

        init(_ answer: PortWatch.Answer, task: String?) {
            time = Int64(answer.time.timeIntervalSince1970 * 1000)
            milliseconds = answer.duration.map { Int($0 / .milliseconds(1)) }
            self.task = task
        }

        func encode(to encoder: any Encoder) throws {
            var values = encoder.unkeyedContainer()
            try values.encode(time)
            try values.encode(milliseconds)
            try values.encode(task)
        }
    }

    struct Lesson: Encodable {
        struct Item: Encodable {
            var title: String
            var isDone: Bool
            var isSolved: Bool
        }

        /// `busy`, `learning`, `done`, `stuck` or `finished`.
        var phase: String
        /// The operation in progress, or the reason why it cannot go on.
        var detail = ""
        var exercises: [Item]
        var current: Int?
        var text: [Block]
        var hints: [[Block]]
        var hintsLeft: Int
        var missing: String?
        var isOpen: Bool
        var notice: String?

        init(_ view: LessonView) {
            switch view.phase {
            case .busy(let text): (phase, detail) = ("busy", text)
            case .learning: phase = "learning"
            case .done: phase = "done"
            case .stuck(let text): (phase, detail) = ("stuck", text)
            case .finished: phase = "finished"
            }
            exercises = view.exercises.map { .init(title: $0.title, isDone: $0.isDone, isSolved: $0.isSolved) }
            current = view.current
            text = LessonText(view.text).blocks.map(Block.init)
            hints = view.hints.map { LessonText($0).blocks.map(Block.init) }
            hintsLeft = view.hintsLeft
            missing = view.missing
            isOpen = view.isOpen
            notice = view.notice
        }
    }

    /// A block of a lesson's text. The page creates elements from it, so that no text of a lesson becomes HTML.
    struct Block: Encodable {
        var kind: String
        var text: String
        /// The mark of a list's entry.
        var mark: String?
        var level: Int?
        /// The terminal for a command.
        var terminal: String?

        init(_ block: LessonText.Block) {
            switch block {
            case .heading(let text): (kind, self.text) = ("heading", text)
            case .paragraph(let text): (kind, self.text) = ("paragraph", text)
            case .item(let mark, let indentation, let text):
                (kind, self.text, self.mark, level) = ("item", text, mark, indentation)
            case .quote(let text): (kind, self.text) = ("quote", text)
            case .verbatim(let text): (kind, self.text) = ("verbatim", text)
            case .command(let text, let place):
                (kind, self.text) = ("command", text)
                switch place {
                case .host: terminal = PageShell.host
                case .machine(let name): terminal = name
                case nil: break
                }
            }
        }
    }
}
