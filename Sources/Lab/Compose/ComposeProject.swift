import Foundation
import LabFile

/// Compose files and all that they refer to, as one value: the counterpart of `docker compose config`.
///
/// That command is no option, because Debian 12 and computers with only Podman do not have it.
struct ComposeProject {
    /// The first part of the names that `docker compose build` gives to images.
    let name: String
    private(set) var root = ComposeValue.null
    /// Variables without a value, and services that are left out.
    private(set) var remarks: Set<String> = []
    /// The lines that count in the end: those of the last file that has a key.
    private(set) var places: ServicePlaces = [:]
    /// The extension `x-swarmlab`.
    private(set) var ownSettings: ComposeValue?
    /// The files that were read or looked for, and the paths of mounts as they are written.
    private(set) var sources: Set<URL> = []
    /// The variables of the shell and of `.env`.
    let variables: [String: String]
    private var profiles: [String]
    private var disabled: Set<String> = []
    private var filesRead = 0
    /// The files that services extend, by their paths. They depend on the variables of the project that is being loaded.
    private var bases: [String: Part] = [:]

    /// Limits that also end circles of `include` and `extends`.
    private static let (deepestReference, maxFiles) = (16, 1000)

    /// Returns the name that a folder has for its user. A remote host has a copy in `uploads`, with a digest after the name.
    private static func name(of folder: URL) -> String {
        folder.path.firstMatch(of: #/\/uploads\/([^\/]+)-[0-9a-f]{8}$/#).map { String($0.1) } ?? folder.lastPathComponent
    }

    /// - Parameters:
    ///   - files: at least one. Later ones override earlier ones, and their paths are relative to the first.
    ///   - environment: the variables of the shell, which take precedence over those of `.env`.
    /// - Throws: ``LabError`` if a file is missing or invalid.
    init(_ files: [URL], environment: [String: String]) throws {
        let folder = files[0].absoluteURL.standardizedFileURL.deletingLastPathComponent()
        var variables = try Self.variables(environment, in: folder)
        let names =
            try [variables.values["COMPOSE_PROJECT_NAME"]]
            + files.reversed().map { file in
                try ComposeFile.name(in: file).map { try variables.replaced(in: $0) }
            }
        name = (names.compactMap(\.self).first { !$0.isEmpty } ?? Self.name(of: folder)).lowercased()
            .replacing(#/[^a-z0-9_-]+/#, with: "").replacing(#/^[_-]+/#, with: "")
        variables.values["COMPOSE_PROJECT_NAME"] = name
        self.variables = variables.values
        sources = [folder.appending(path: ".env")]
        profiles = variables.values["COMPOSE_PROFILES", default: ""].split(separator: ",").map { String($0).trimmed }
        root = try load(files, in: folder, variables, depth: 0)
        guard root["services"] != nil else { throw LabError("\(files[0].path) is no Compose file: it has no \"services\"") }
        do { try ComposeConsistency(root: root, disabled: disabled).check() } catch {
            throw LabError("\(files[0].path)", cause: error)
        }
    }

    /// Adds the variables of some files, by default `.env`.
    private static func variables(_ outer: [String: String], in folder: URL, from files: [URL]? = nil) throws -> ComposeVariables
    {
        var values = outer
        for file in files ?? [folder.appending(path: ".env")].filter(\.isFile) {
            values = values.merging(try EnvironmentFile.read(file, outer: values)) { $1 }.merging(outer) { $1 }
        }
        return ComposeVariables(values)
    }

    private mutating func load(_ files: [URL], in folder: URL, _ variables: ComposeVariables, depth: Int) throws -> ComposeValue {
        var all = ComposeValue.null
        for var part in try files.flatMap({ try read($0, in: folder, variables) }) {
            for entry in part.root["include"]?.items ?? [] {
                guard depth < Self.deepestReference else {
                    throw LabError("\(part.url.path) includes itself: check each \"include\"")
                }
                part.root = ComposeMerge.merge(try include(entry, in: folder, variables, depth: depth + 1), part.root)
            }
            part.root["include"] = nil
            bases = [:]
            if case .mapping(var services) = part.root["services"] {
                for name in services.keys.sorted() { services[name] = try service(name, of: part, as: name, variables, depth: 0) }
                part.root["services"] = .mapping(services)
            }
            all = ComposeMerge.merge(all, part.root, resets: part.resets)
        }
        guard depth > 0 || all["services"] != nil else { return all }
        if depth == 0 { ownSettings = all["x-swarmlab"] }
        do { all = all == .null ? all : try ComposeSchema.project.checked(all) } catch {
            throw LabError("\(files[0].path)", cause: error)
        }
        if case .mapping(var services) = all["services"] {
            for (name, service) in services {
                let entries = ["env_file", "label_file", "volumes"].flatMap { service[$0]?.items ?? [] }
                let paths = entries.compactMap { ($0["path"] ?? $0[ComposeLongSyntax.localSource])?.string }
                sources.formUnion(paths.map { URL(filePath: $0) })
                var service = service
                if service["build"] != nil, service["build", "context"] == nil {
                    service["build", "context"] = .text(folder.path)
                }
                services[name] = isEnabled(service, name) ? try Self.withEnvironment(service, name, variables.values) : nil
            }
            all["services"] = .mapping(services)
        }
        for kind in ["configs", "secrets"] {
            for (name, source) in all[kind]?.entries ?? [] {
                guard let content = source["environment"]?.string.flatMap({ variables.values[$0] }) else { continue }
                all[kind, name, "content"] = .text(content)
            }
        }
        return all
    }

    /// A file in ``ComposeLongSyntax``.
    private struct Part {
        var url: URL
        var root: ComposeValue
        var resets: [[String]]
        var places: ServicePlaces
    }

    private mutating func read(_ url: URL, in folder: URL, _ variables: ComposeVariables) throws -> [Part] {
        filesRead += 1
        sources.insert(url)
        guard filesRead <= Self.maxFiles else {
            throw LabError("\"include\" and \"extends\" lead to more than \(Self.maxFiles) files")
        }
        let syntax = ComposeLongSyntax(folder: folder, workingFolder: variables.values["PWD"])
        return try ComposeFile.documents(of: url, variables: variables).map { file in
            remarks.formUnion(file.variables.missing.map { "The variable \($0) is not set, so it is empty" })
            return Part(url: url, root: syntax(file.root), resets: file.resets, places: file.places)
        }
    }

    /// Reads a file that services extend, once for all of them.
    private mutating func base(_ url: URL, _ variables: ComposeVariables) throws -> Part {
        if let known = bases[url.path] { return known }
        let parts = try read(url, in: url.deletingLastPathComponent(), variables)
        let root = parts.reduce(ComposeValue.null) { ComposeMerge.merge($0, $1.root, resets: $1.resets) }
        let places = parts.reduce(ServicePlaces()) { $0.merging($1.places) { $0.merging($1) { $1 } } }
        let part = Part(url: url, root: root, resets: parts.flatMap(\.resets), places: places)
        bases[url.path] = part
        return part
    }

    /// Loads another project, which has a folder and variables of its own.
    private mutating func include(_ entry: ComposeValue, in folder: URL, _ outer: ComposeVariables, depth: Int) throws
        -> ComposeValue
    {
        let files = (entry["path"] ?? entry).items.compactMap(\.string).map(folder.resolving)
        guard let first = files.first else { throw LabError("an entry of \"include\" has no \"path\"") }
        let own = entry["project_directory"]?.string.map(folder.resolving) ?? first.deletingLastPathComponent()
        let environmentFiles = entry["env_file"]?.items.compactMap(\.string).map(folder.resolving)
        sources.formUnion(environmentFiles ?? [own.appending(path: ".env")])
        let variables = try Self.variables(outer.values, in: own, from: environmentFiles)
        return try load(files, in: own, variables, depth: depth)
    }

    /// Returns a service together with those that it extends.
    ///
    /// - Parameter heir: the service of the project that gets its keys.
    private mutating func service(
        _ name: String, of part: Part, as heir: String, _ variables: ComposeVariables, depth: Int
    ) throws -> ComposeValue {
        // A later file that only adds keys does not define the service.
        let definition = places[heir]?[[]]
        defer {
            places[heir, default: [:]].merge(part.places[name] ?? [:]) { $1 }
            if let definition { places[heir]?[[]] = definition }
        }
        guard var own = part.root["services", name] else {
            throw LabError("\(part.url.path) has no service \"\(name)\" to extend")
        }
        guard let reference = own["extends"] else { return own }
        guard depth < Self.deepestReference else { throw LabError("service \"\(name)\" extends itself: check each \"extends\"") }
        own["extends"] = nil
        let file = reference["file"]?.string.map { URL(filePath: $0) }
        let other = try file.map { try self.base($0, variables) } ?? part
        let base = try service(reference["service"]?.string ?? "", of: other, as: heir, variables, depth: depth + 1)
        let resets = part.resets.filter { $0.starts(with: ["services", name]) }.map { Array($0.dropFirst(2)) }
        return ComposeMerge.merge(base, own, resets: resets)
    }

    private mutating func isEnabled(_ service: ComposeValue, _ name: String) -> Bool {
        let own = service["profiles"]?.items.compactMap(\.string) ?? []
        guard let first = own.first, !(own + ["*"]).contains(where: profiles.contains) else { return true }
        disabled.insert(name)
        remarks.insert("\(name): left out, because it belongs to a profile (COMPOSE_PROFILES=\(first) adds it)")
        return false
    }

    /// Adds the variables and labels that a service gets from files and from the shell.
    private static func withEnvironment(_ service: ComposeValue, _ name: String, _ outer: [String: String]) throws -> ComposeValue
    {
        var service = service
        for (variable, value) in service["environment"]?.entries ?? [] where value == .null {
            service["environment", variable] = outer[variable].map(ComposeValue.text)
        }
        for (source, target) in [("env_file", "environment"), ("label_file", "labels")] {
            let own = service[target] ?? .null
            var values: [String: String] = [:]
            for entry in service[source]?.items ?? [] {
                guard let path = entry["path"]?.string else {
                    throw LabError("\(name): an entry of \"\(source)\" has no \"path\"")
                }
                let file = URL(filePath: path)
                if entry["required"]?.isFalse == true, !file.isFile { continue }
                let known = values.merging(own.dictionary.compactMapValues(\.string)) { $1 }.merging(outer) { $1 }
                do {
                    values.merge(try EnvironmentFile.read(file, outer: known, isRaw: entry["format"]?.string == "raw")) { $1 }
                } catch {
                    throw LabError("cannot read the \(source) of service \"\(name)\"", cause: error)
                }
            }
            service[source] = nil
            if !values.isEmpty { service[target] = ComposeMerge.merge(.mapping(values.mapValues(ComposeValue.text)), own) }
        }
        return service
    }
}
