import ArgumentParser
import Foundation
import LabClasses
import LabFile
import MachineHost

struct ClassCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "class", abstract: "Give each student of a class a lab of their own, on one or several hosts.",
        discussion: "Students only need a browser. The trainer sees each student's progress.",
        subcommands: [
            ClassUp.self, ShowClass.self, OpenClass.self, PrintSheet.self, MoveStudents.self, ClassDown.self, ServeClass.self,
        ],
        defaultSubcommand: ShowClass.self)
}

extension StoreOptions {
    var root: URL { lab.store.folder.deletingLastPathComponent() }

    var plans: ClassPlans { ClassPlans(root: root) }

    func director(_ plan: ClassPlan) -> ClassDirector {
        ClassDirector(
            plan, root: root, program: URL(filePath: MachineShells.program), environment: CommandContext.current.environment,
            trainer: (tell: { Terminal.print($0) }, warn: { Terminal.printError($0) }))
    }
}

struct ShowClass: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ls", abstract: "Show each student's progress, or list the classes.")

    enum Format: String, ExpressibleByArgument, CaseIterable { case text, csv }

    @OptionGroup var options: StoreOptions

    @Option(help: "Output format: text, or csv with the results for a spreadsheet.")
    var format = Format.text

    @Argument(help: "Name of the class.")
    var name: String?

    func run() async throws {
        if name == nil, format == .text, options.plans.names.count != 1 {
            let names = options.plans.names
            return Terminal.print(
                names.isEmpty
                    ? "There is no class. Begin one with: lab class up FILE --students 12" : names.joined(separator: "\n"))
        }
        var director = options.director(try options.plans.find(name))
        if format == .csv { try await director.checkOnceMore().forEach(Terminal.printError) }
        let reports = try await director.update()
        let language = LocalizedText.language(of: CommandContext.current.environment)
        let table = ClassTable(director.plan, reports: reports, language: language)
        if format == .csv { Terminal.write(table.csv, to: .output) } else { Terminal.print(table.text) }
        for report in reports { if let error = report.error { Terminal.printError(error) } }
    }
}

struct OpenClass: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "open", abstract: "Open the trainer's web UI, with each student's progress and terminals.",
        discussion:
            "The command also records the progress, so that students can continue after a host has failed. Ctrl-C ends the command, but not the class."
    )

    @OptionGroup var options: StoreOptions

    @Flag(help: "Print the URL instead of opening a browser.")
    var noBrowser = false

    @Argument(help: "Name of the class.")
    var name: String?

    func run() async throws {
        CommandContext.current.catchInterruptions()
        var director = options.director(try options.plans.find(name))
        var ports: [Int] = []
        for report in try await director.update() {
            guard let port = report.status?.localPort, port > 0 else {
                Terminal.printError(report.error ?? "\(report.host) does not serve the class yet")
                continue
            }
            ports.append(try await director.host(report.host).port(to: port))
        }
        guard let first = ports.first else { throw LabError("no host of class \"\(director.plan.name)\" answers") }
        let others = ports.map { "&\($0)" }.joined()
        let address = "http://127.0.0.1:\(first)/class.html#\(director.plan.trainerKey)\(others)"
        Terminal.print("The trainer's page of class \"\(director.plan.name)\": \(address)")
        Terminal.print("It is there until you press Ctrl-C.")
        if !noBrowser { Browser.open(address) }
        do {
            while !director.plan.isEnding {
                try await Time.sleep(for: .seconds(5))
                _ = try await director.update()
            }
        } catch is CancellationError {
            // Ctrl-C is the usual way to stop.
            return
        } catch is ClassDirector.Ended {}
        Terminal.print("Class \"\(director.plan.name)\" has ended")
    }
}

struct PrintSheet: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sheet", abstract: "Write a sheet to print and cut, with each student's address and key.")

    @OptionGroup var options: StoreOptions

    @Argument(help: "Name of the class.")
    var name: String?

    func run() async throws {
        var director = options.director(try options.plans.find(name))
        _ = try await director.update()
        Terminal.print(try ClassSheet(director.plan).write(for: options.plans).path)
    }
}

struct MoveStudents: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move",
        abstract: "Give the students of a failed host new labs on the others, at the steps that they had reached.",
        usage: "lab class move --from <host> [<name>]")

    @OptionGroup var options: StoreOptions

    @Option(help: "The host that has failed.")
    var from: String

    @Argument(help: "Name of the class.")
    var name: String?

    func run() async throws {
        var director = options.director(try options.plans.find(name))
        let moved = try await director.moveStudents(from: from)
        for student in moved {
            Terminal.print(
                "Student \(student.number)\(student.name.isEmpty ? "" : " (\(student.name))") goes on at \(student.host), after step \(student.finishedSteps)"
            )
        }
        for host in director.plan.hosts where moved.contains(where: { $0.host == host.name }) {
            Terminal.print("Their pages are at \(host.address)")
        }
    }
}

struct ClassDown: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "down", abstract: "End a class, and remove all of its labs.",
        discussion:
            "All exercises are checked once more, and the results are written to NAME-results.csv in the current directory.")

    @OptionGroup var options: StoreOptions

    @Flag(help: "Skip hosts that do not respond. Their labs stay on those hosts.")
    var force = false

    @Argument(help: "Name of the class.")
    var name: String?

    func run() async throws {
        var director = options.director(try options.plans.find(name))
        let folder = URL(filePath: director.plan.lab).deletingLastPathComponent().resolvingSymlinksInPath()
        guard name != nil || folder.path == URL.currentDirectory().resolvingSymlinksInPath().path else {
            throw LabError("name the class that should end, because its file is not here: lab class down \(director.plan.name)")
        }
        if !director.plan.isEnding { try await saveResults(of: &director) }
        try await director.end(forgetsSilentHosts: force)
        Terminal.print("Class \"\(director.plan.name)\" has ended")
    }

    /// Keeps the file of an earlier class with the same name.
    private func saveResults(of director: inout ClassDirector) async throws {
        Terminal.print("Checking the exercises once more")
        let failures = try await director.checkOnceMore()
        failures.forEach(Terminal.printError)
        guard failures.isEmpty || force else {
            throw LabError(
                "the results would be incomplete, so all labs remain. Repeat this when the hosts answer, or end the class with "
                    + "the last known results: lab class down --force \(director.plan.name)")
        }
        let reports = try await director.update()
        let table = ClassTable(director.plan, reports: reports, language: director.plan.language)
        var (file, count) = (URL(filePath: "\(director.plan.name)-results.csv").absoluteURL, 1)
        while FileManager.default.fileExists(atPath: file.path) {
            count += 1
            file = URL(filePath: "\(director.plan.name)-results-\(count).csv").absoluteURL
        }
        do { try Data(table.csv.utf8).write(to: file, options: .atomic) } catch {
            throw LabError(
                "cannot write the results to \(file.path): \(error.localizedDescription) Repeat this in another directory")
        }
        Terminal.print("The results are in \(file.path)")
    }
}
