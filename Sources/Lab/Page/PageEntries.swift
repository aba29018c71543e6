import DockerAPI
import Foundation
import LabCore
import LabFile

/// The values in ``PageState``, as the page reads them.
enum PageEntries {
    struct Lab: Encodable {
        var name: String
        var isLight: Bool
        var isRestartable: Bool
        var language: String
        /// The lesson's languages.
        var languages: [String]
        var terminals: [String]
        /// The further terminals that a browser can open. Their numbers follow those of the others.
        var secondTerminals: [String]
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
        /// True for a manager of a swarm that the page does not show.
        var hasOwnSwarm: Bool

        init(_ live: SwarmState.Machine, order: Int) {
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
            hasOwnSwarm = node == nil && live.swarm == "active/manager"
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
        var errorStatus: Int?

        var hasFailed: Bool { milliseconds == nil || errorStatus != nil }

        init(_ answer: PortWatch.Answer, task: String?) {
            time = Int64(answer.time.timeIntervalSince1970 * 1000)
            milliseconds = answer.duration.map { Int($0 / .milliseconds(1)) }
            (self.task, errorStatus) = (task, answer.errorStatus)
        }

        func encode(to encoder: any Encoder) throws {
            var values = encoder.unkeyedContainer()
            try values.encode(time)
            try values.encode(milliseconds)
            try values.encode(task)
            if let errorStatus { try values.encode(errorStatus) }
        }
    }

    /// The texts are Markdown. The page offers to run only the blocks that are among ``commands``.
    struct Lesson: Encodable {
        struct Item: Encodable {
            var title: String
            var isDone: Bool
            var isSolved: Bool
        }

        var title: String
        /// `preparing`, `busy`, `learning`, `done`, `stuck` or `finished`.
        var phase: String
        /// The operation in progress, or the reason why it cannot go on.
        var detail = ""
        var exercises: [Item]
        var current: Int?
        var goals: String?
        var text: String
        var task: String?
        var hints: [String]
        var hintsLeft: Int
        var answers: [String]
        var chosen: Int?
        var missing: String?
        var afterwards: String?
        var isOpen: Bool
        var allowsHelp: Bool
        var notice: String?
        /// The terminal of the exercise, and the file to edit there.
        var terminal: String?
        var file: String?
        var commands: [Command]

        init(_ view: LessonView) {
            switch view.phase {
            case .preparing(let text): (phase, detail) = ("preparing", text)
            case .busy(let text): (phase, detail) = ("busy", text)
            case .learning: phase = "learning"
            case .done: phase = "done"
            case .stuck(let text): (phase, detail) = ("stuck", text)
            case .finished: phase = "finished"
            }
            exercises = view.exercises.map { .init(title: $0.title, isDone: $0.isDone, isSolved: $0.isSolved) }
            (title, current, goals, text) = (view.title, view.current, view.goals, view.text)
            (hints, hintsLeft, answers, chosen) = (view.hints, view.hintsLeft, view.answers, view.chosen)
            (missing, afterwards, isOpen, notice, file) = (view.feedback, view.afterwards, view.isOpen, view.notice, view.file)
            task = view.task
            allowsHelp = view.allowsHelp
            commands = view.texts.flatMap { LessonText($0).commands(on: view.place ?? .machine("")) }.map(Command.init)
            terminal = view.place.map { Command(TypedCommand("", on: $0)).terminal } ?? commands.first?.terminal
        }
    }

    /// The response to a request for the scheduler's reasons.
    struct Placements: Encodable {
        var type = "placements"
        var reports: [PlacementReport] = []
        var error: String?
    }

    /// A command for a terminal. It is also the message that makes the page type it.
    struct Command: Encodable {
        var type = "command"
        var text: String
        /// Empty for the terminal in use.
        var terminal: String
        var interrupts: Bool

        init(_ command: TypedCommand) {
            (text, interrupts) = (command.text, command.interrupts)
            switch command.place {
            case .host: terminal = PageShell.host
            case .machine(let name): terminal = command.isSecondShell ? PageShell.secondName(of: name) : name
            }
        }
    }
}
