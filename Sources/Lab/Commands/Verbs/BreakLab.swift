import ArgumentParser
import LabCore

struct BreakLab: LabVerb {
    static let configuration = CommandConfiguration(
        commandName: "fault", abstract: "Let machines, connections, processes, disks or clocks fail.",
        usage: """
            lab fault [<lab>] kill|stop|start <machine> ...
            lab fault [<lab>] kill <machine> ... --process <name>
            lab fault [<lab>] pause <machine> ... --process <name> [--for <time>]
            lab fault [<lab>] cut <machine> ... [--from|--to <machines>] [--for <time>]
            lab fault [<lab>] slow <machine> ... [--delay <time>] [--jitter <time>] [--loss <percent>]
                         [--rate <rate>] [--from|--to <machines>] [--disk <bytes>] [--for <time>]
            lab fault [<lab>] fill <machine> ... [--for <time>]
            lab fault [<lab>] clock <machine> ... --ahead|--behind <time> [--for <time>]
            lab fault [<lab>] heal [<machine> ...]
            """,
        discussion: """
            kill     cuts the power, or kills a process
            stop     shuts down
            start    starts a machine that is off
            pause    stops a process, which then continues where it was
            cut      loses all packets between machines
            slow     delays or loses packets between machines, or slows down their disks
            fill     fills the disk
            clock    sets a wrong time
            heal     ends all faults, or those of some machines

            The machines themselves end the faults after the time of --for, whatever happens to this computer. Faults add up, and lab status \
            lists them. This computer still reaches the machines.

            Machines are names, or all, managers, workers.
            """)

    @OptionGroup var options: LabOptions

    @Option(
        name: .customLong("for"),
        help: ArgumentHelp("The time until the fault ends, at most 1h. (default: 10m)", valueName: "time"))
    var time: String?

    @Option(help: ArgumentHelp("The machines at the other end, separated by commas. (default: all)", valueName: "machines"))
    var from: String?

    @Option(help: ArgumentHelp("As --from, but only packets to these machines are lost or slow.", valueName: "machines"))
    var to: String?

    @Option(help: ArgumentHelp("Delays each packet, in both directions: 100ms.", valueName: "time"))
    var delay: String?

    @Option(help: ArgumentHelp("Varies the delay by up to this time: 20ms.", valueName: "time"))
    var jitter: String?

    @Option(help: ArgumentHelp("Loses some of the packets: 5%.", valueName: "percent"))
    var loss: String?

    @Option(help: ArgumentHelp("Limits what a machine sends: 500kbit, 10mbit.", valueName: "rate"))
    var rate: String?

    @Option(help: ArgumentHelp("Limits what the disk reads and writes in a second: 500k, 10M.", valueName: "bytes"))
    var disk: String?

    @Option(help: ArgumentHelp("Sets the clock ahead: 5m, 90d.", valueName: "time"))
    var ahead: String?

    @Option(help: ArgumentHelp("Sets the clock back.", valueName: "time"))
    var behind: String?

    @Option(help: ArgumentHelp("A systemd unit, such as swarmd or docker, or the name of a process.", valueName: "name"))
    var process: String?

    @Option(help: ArgumentHelp("Names the fault, so that heal --name ends only this one.", valueName: "name"))
    var name: String?

    @Argument(help: ArgumentHelp("The lab, which may be left out; the fault; and the machines.", valueName: "words"))
    var words: [String]

    func run() async throws {
        let first = words.first.flatMap(Fault.Verb.init) == nil ? 1 : 0
        guard words.count > first, let verb = Fault.Verb(rawValue: words[first]) else {
            throw ValidationError("Name a fault: \(Fault.Verb.allCases.map(\.rawValue).joined(separator: ", "))")
        }
        let names = words.dropFirst(first + 1).joined(separator: ",")
        guard !names.isEmpty || verb == .heal else { throw ValidationError("Name the machines for \(verb.rawValue)") }
        var fault = Fault(verb, [])
        fault.name = name
        let settings: [Fault.Setting: String?] = [
            .time: time, .from: from, .to: to, .delay: delay, .jitter: jitter, .loss: loss, .rate: rate, .disk: disk,
            .ahead: ahead,
            .behind: behind, .process: process,
        ]
        do { try fault.apply(settings.compactMapValues { $0 }) } catch {
            throw ValidationError("\(error.setting.map { "--\($0.rawValue)" } ?? verb.rawValue) \(error.reason)")
        }
        let lab = try await options.workspace(first == 1 ? words[0] : nil)
        fault.machines = try names.isEmpty ? [] : MachineSelection(names).machines(of: lab.topology)
        fault.others = try (from ?? to).map { try MachineSelection($0).machines(of: lab.topology) } ?? []
        try await fault.apply(to: lab)
        guard verb.lasts else { return }
        let end = verb == .cut ? "The connections return" : "The fault ends"
        Terminal.print("\(end) after \(fault.time.brief), or with: \(lab.command("heal"))")
    }
}
