import Foundation
import LabCompose
import LabCore
import LabFile
import LabHosts

/// Finds the files that a command needs on another computer besides those that its arguments name.
struct NeededFiles {
    private let use: RemoteUse
    private let options: LabOptions
    private let host: RemoteHost

    init(of use: RemoteUse, options: LabOptions, on host: RemoteHost) {
        self.use = use
        self.options = options
        self.host = host
    }

    var all: [URL] { ofLab + stacks.flatMap { NamedFiles.ofStack($0) + NamedFiles.ofBuilds($0) } }

    var contexts: [BuildContext] { (namedByLab?.contexts ?? []) + stacks.flatMap(NamedFiles.contexts) }

    /// The variables of this shell that the stacks of the command and of the lab's steps read.
    var variables: StackVariables {
        var stacks = stacks
        if use.placement == .creating, let found = lab {
            stacks += found.topology.allSteps.map(NamedFiles(of: found.topology, file: found.file).stackFiles)
        }
        return StackVariables(of: stacks, environment: CommandContext.current.environment)
    }

    private var ofLab: [URL] {
        if case .trying = use.placement { return [] }
        guard let found = lab else {
            // The host reports the mistakes of an invalid file.
            return use.lab == nil && use.placement != .here ? [URL(filePath: "lab.yaml"), URL(filePath: "lab.yml")] : []
        }
        return namedByLab?.all ?? (found.isShipped ? [] : [found.file])
    }

    /// Nil if the command needs no more of a lab than its file.
    private var namedByLab: NamedFiles? {
        if case .trying = use.placement { return nil }
        guard let found = lab, !found.isShipped else { return nil }
        // The machines of a lab that is up there see later edits of their shared folders.
        let isThere = options.places.host(of: (options.chosenInstance.map { "\($0)/" } ?? "") + found.topology.name) == host
        let readsAll = isThere || [.creating, .borrowing, .here].contains(use.placement)
        return readsAll ? NamedFiles(of: found.topology, file: found.file) : nil
    }

    /// The lab that the command names. A name may also mean the lab whose file is here.
    private var lab: LabLocator.Found? {
        guard use.lab != nil || use.placement != .here else { return nil }
        return (try? options.find(use.lab)) ?? (try? options.find(nil)).flatMap { $0.topology.name == use.lab ? $0 : nil }
    }

    /// A command may read several stacks, each from one or more files.
    private var stacks: [[URL]] {
        let files = use.reads.compactMap(\.self).filter { $0.contains(#/(?i)\.ya?ml$/#) }.map { URL(filePath: $0).absoluteURL }
        var stacks = [files] + files.map { [$0] }
        if case .trying(let own) = use.placement { stacks.append(own.map { URL(filePath: $0).absoluteURL }) }
        return stacks
    }
}
