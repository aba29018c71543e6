import ArgumentParser
import Foundation
import LabCore
import LabFile
import LabHosts

/// Finds the computer for a command: the one that the user names, the one that has the lab, or for a new lab the one with the most room.
struct HostChoice {
    let verb: any LabVerb
    /// The arguments of `lab` without `--host`.
    let words: [String]
    private let named: String?
    private let use: RemoteUse
    private let environment = CommandContext.current.environment

    init(_ verb: any LabVerb, _ words: [String]) {
        (self.verb, use) = (verb, verb.remote)
        (self.words, named) = Self.withoutHost(words)
    }

    private static func withoutHost(_ words: [String]) -> (rest: [String], host: String?) {
        var (rest, host) = ([String](), String?.none)
        var index = 0
        while index < words.count, words[index] != "--" {
            if words[index] == "--host", index + 1 < words.count {
                host = words[index + 1]
                index += 2
            } else {
                if words[index].hasPrefix("--host=") {
                    host = String(words[index].dropFirst(7))
                } else {
                    rest.append(words[index])
                }
                index += 1
            }
        }
        return (rest + words[index...], host)
    }

    /// The lab that the command names; nil if it is not known here.
    private(set) lazy var lab: String? = {
        if case .trying = use.placement { return stack }
        if let word = use.lab, places.host(of: key(word)) != nil { return word }
        return try? verb.options.find(use.lab).topology.name
    }()

    private var places: LabPlaces { verb.options.places }

    /// The name of the stack of `lab try`.
    private var stack: String? {
        guard case .trying(let files) = use.placement else { return nil }
        return try? Try.stack(of: files).name
    }

    private var instance: String? { verb.options.chosenInstance ?? stack.map(StackLabs.instance) }

    private func key(_ lab: String) -> String { instance.map { "\($0)/\(lab)" } ?? lab }

    /// - Returns: nil for this computer.
    mutating func host() async throws -> RemoteHost? {
        if let named = named ?? environment["LAB_HOST"].flatMap({ $0.isEmpty ? nil : $0 }) {
            guard let host = RemoteHost(named) else {
                throw ValidationError("--host: \"\(named)\" is no host; use NAME, USER@NAME or an alias of ssh")
            }
            return host.isHere ? nil : host
        }
        guard use.placement != .here else { return nil }
        let hosts = try use.placement.createsLab ? HostSettings(environment: environment)?.hosts() ?? [] : []
        guard !hosts.isEmpty || !places.hosts.isEmpty else { return nil }
        if let lab {
            guard try verb.options.store(of: instance).load(lab) == nil else { return nil }
            if let host = places.host(of: key(lab)) { return host }
        }
        guard !hosts.isEmpty else { return nil }
        return try await roomiest(of: hosts)
    }

    private func roomiest(of hosts: [RemoteHost]) async throws -> RemoteHost? {
        let answers = await HostReport.ask(hosts.filter { !$0.isHere }, environment: environment)
        var reports = answers.compactMap { try? $0.answer.get() }.filter { $0.version != nil }
        if hosts.contains(where: \.isHere), let own = try await HostReport.ofThisComputer() { reports.append(own) }
        guard let best = reports.max(by: { $0.room < $1.room }) else {
            let reasons = answers.map { host, answer in
                switch answer {
                case .success: "\(host) has no Swarmlab: lab host add \(host)"
                case .failure(let error): "\(error)"
                }
            }
            throw LabError("no host can run the lab:\n" + reasons.joined(separator: "\n"))
        }
        let free = "\(String(format: "%.1f", Double(best.freeMemory) / 1024)) GiB of memory free"
        Terminal.write("The lab goes to \(best.host), which has \(free)\n", to: .errors)
        return best.host.isHere ? nil : best.host
    }

    /// Remembers where the lab is, as long as it is up.
    mutating func remember(_ connection: HostConnection) async throws {
        guard use.placement.createsLab || use.placement == .removing, let lab else { return }
        let instance = instance.map { "--instance \($0)" } ?? ""
        // Also after an interruption.
        let up = try await Task { try await connection.run("LAB_HOST=localhost lab ls -q \(instance)") }.value
        try await places.set(up.split(separator: "\n").contains(Substring(lab)) ? connection.host : nil, of: key(lab))
    }
}

extension RemoteHost {
    /// `localhost` in the settings lets this computer run labs, too.
    var isHere: Bool { name == "localhost" && port == nil }
}
