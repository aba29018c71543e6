import DockerAPIClient
import Foundation
import MachineModel
import MachineRegistry

/// Reports where images come from, and whether the machines that are running can pull them.
struct RegistryDiagnosis: Sendable {
    let machines: Machines

    func upstream() async -> Finding {
        do {
            let settings = try RegistrySettings.current(store: machines.store)
            if let notice = await machines.standInNotice(for: .publicFirst) { return Finding(.warning, "images", notice) }
            if let obstacle = await HubCache(store: machines.store).obstacle() { return Finding(.warning, "images", obstacle) }
            if settings.login != nil { try await settings.verify() }
            let login = settings.login.map { " as \($0.user)" } ?? ""
            return Finding(.good, "images", "come from \(settings.title)\(login); stand-ins only for labs that ask for them")
        } catch { return Finding(.warning, "images", "\(error)") }
    }

    func registry() async -> [Finding] {
        var running: [Machine] = []
        for machine in machines.all().sorted(by: { $0.name < $1.name }).compactMap({ try? $0.machine.get() }) {
            if machine.driver is any DomainDriver, (try? await machine.state()) == .running { running.append(machine) }
        }
        guard let first = running.first, let gateway = try? await first.driver.gateway() else {
            let registry = ImageRegistry.running(store: machines.store).first
            return [Finding(.good, "registry", registry.map { "serves at \($0.url)" } ?? "starts with the first machine")]
        }
        let registry = ImageRegistry(store: machines.store, address: gateway)
        let port = first.configuration.driver.registryPort
        guard await registry.isOurs(port: port) else {
            return [
                Finding(
                    .warning, "registry", "does not run at \(gateway):\(port), or another program has that port",
                    remedy: "\(Program.name) registry start")
            ]
        }
        if let obstacle = try? await NetworkProbe(machine: first).obstacle() { return [obstacle] }
        return [Finding(.good, "registry", "serves at \(registry.url(port: port)), also for \"\(first.name)\"")]
            + (await engines(running))
    }

    /// Reports machines whose engines do not ask the registry, or ask it as former releases did.
    private func engines(_ running: [Machine]) async -> [Finding] {
        var lost: [String] = []
        for machine in running.prefix(16) {
            guard let info = try? await EngineClient(machine.endpoint()).info(timeout: .seconds(5)) else { continue }
            if !info.registryMirrors.contains(where: { $0.contains(":\(machine.configuration.driver.registryPort)") }) {
                lost.append(machine.name)
            }
        }
        let former = running.filter { $0.configuration.driver.imageOrder == nil }.map(\.name)
        return [
            lost.isEmpty
                ? nil
                : Finding(
                    .warning, "registry", "is not among the mirrors of \(lost.joined(separator: ", "))",
                    remedy: "\(Program.name) provision \(lost.joined(separator: " "))"),
            former.isEmpty
                ? nil
                : Finding(
                    .warning, "registry",
                    "keeps port \(ImageRegistry.formerPort) and prefers stand-ins for machines of a former release, until they are "
                        + "removed: \(former.joined(separator: ", "))"),
        ].compactMap(\.self)
    }
}
