import Basics
import Foundation
import MachineHost
import MachineModel
import MachineRegistry
import Processes

/// Tries what users do first: creates a light machine in an instance of its own, runs a container, and uses the network.
struct TestMachines: Sendable {
    private let machines: Machines

    init(_ own: Machines) {
        machines = Machines(
            store: own.store.instance("swarmlab-doctor"), libvirtURI: own.libvirtURI, certificatePaths: own.certificates.paths)
    }

    /// Returns the findings about containers, the kernel and the firewall. No machine remains.
    func run() async -> [Finding] {
        if let obstacle = await ContainerObstacle.find(machines.containerHost) {
            return [
                Finding(.warning, "containers", "\"create --light\" does not work: \(obstacle.text)", remedy: obstacle.remedy)
            ]
        }
        guard let lock = try? await FileLock.acquire(machines.store.cache.appending(path: ".doctor.lock")) else { return [] }
        defer { withExtendedLifetime(lock) {} }
        // A check that was killed has left its machines.
        await removeMachines()
        let findings = await tryMachines()
        // In a task of its own, because this one may be cancelled.
        await Task { await removeMachines() }.value
        return findings
    }

    private func tryMachines() async -> [Finding] {
        let support = await KernelTrial(host: machines.containerHost, store: machines.store).run()
        var findings = support.obstacle(to: .swarmd).map { [Finding(.warning, "kernel", $0)] } ?? []
        do {
            let machine = try await create("trial-1")
            if HostFirewall.current.mayBlockPeers { _ = try await create("trial-2") }
            let obstacle = try await NetworkProbe(machine: machine).obstacle(outside: await upstream())
            findings.append(obstacle ?? Finding(.good, "firewall", "does not affect machines"))
            let kernel = HostKernel.current(for: .engine, machines: 1)
            findings += [kernel.moduleFinding, kernel.limitFinding].compactMap(\.self)
            try await machine.driver.shell().check(
                ShellScript(PackageResources.try_container_sh).text, doing: "running a container")
            return [Finding(.good, "containers", "\"create --light\" works")] + findings
        } catch {
            return [Finding(.warning, "containers", "\"create --light\" does not work: \(error)")] + findings
        }
    }

    private func create(_ name: String) async throws -> Machine {
        var request = CreateRequest(name: name)
        request.isLight = true
        request.checksNetwork = false
        request.timeout = .seconds(180)
        try await machines.create(request) { _ in }
        return try machines.machine(name)
    }

    /// The address of Docker Hub, as a port beyond this computer; nil if its name is unknown here.
    private func upstream() async -> NetworkProbe.Target? {
        guard let (host, port) = try? RegistrySettings(store: machines.store).hostAndPort else { return nil }
        return await NetworkProbe.outsideTarget(host: host, port: port)
    }

    private func removeMachines() async {
        await machines.recover { _ in }
        for (_, machine) in machines.all() { try? await machine.get().remove { _ in } }
        machines.store.removeIfUnused()
    }
}
