import Foundation
import Libvirt
import MachineHost
import MachineModel
import Processes

/// Checks everything that machines need on this host, and suggests remedies.
public struct Doctor: Sendable {
    let machines: Machines
    /// False if the user forbids light machines, also for this check.
    let mayUseLightMachines: Bool

    public init(machines: Machines, mayUseLightMachines: Bool = true) {
        self.machines = machines
        self.mayUseLightMachines = mayUseLightMachines
    }

    /// Runs all checks, in the order of their dependencies.
    ///
    /// - Parameter report: receives each finding.
    public func examine(report: @escaping @Sendable (Finding) -> Void) async {
        tools().forEach(report)
        report(memory())
        store().forEach(report)
        let images = images()
        images.forEach(report)
        let diagnosis = RegistryDiagnosis(machines: machines)
        // A check that copies the guest image or starts a machine takes minutes on a slow computer.
        let checks: [Check] = [
            Check("libvirt", seconds: 30, isRequired: true) { await libvirt() },
            Check("/dev/kvm", seconds: 180) { await devicePermissions() },
            Check("network", seconds: 30) { await network() },
            Check("disks", seconds: 30) { await pool() },
            Check("KVM", seconds: 300) { [await acceleration()] },
            Check("forks", seconds: 60) { [await forks()] },
            Check("containers", seconds: 420) { await containers() },
            Check("registry", seconds: 180) { await diagnosis.registry() },
            Check("images", seconds: 60) { [await diagnosis.upstream()] },
        ]
        var reported: [Finding] = []
        for check in checks where !Task.isCancelled {
            guard let findings = await check.findings() else {
                // Later checks would wait for the same daemon.
                return report(
                    Finding(
                        .bad, check.subject,
                        "the check did not end within \(check.seconds) s: libvirt hangs, or this computer is overloaded",
                        remedy: LibvirtDaemons.current.restart("virtqemud")))
            }
            findings.filter { !reported.contains($0) }.forEach(report)
            reported += findings
            if check.isRequired, findings.contains(where: { $0.verdict == .bad }) { return }
        }
    }

    /// A check that may wait for other programs.
    struct Check: Sendable {
        let subject: String
        let seconds: Int
        /// True if no later check can succeed without this one.
        let isRequired: Bool
        private let body: @Sendable () async -> [Finding]

        init(_ subject: String, seconds: Int, isRequired: Bool = false, _ body: @escaping @Sendable () async -> [Finding]) {
            (self.subject, self.seconds, self.isRequired, self.body) = (subject, seconds, isRequired, body)
        }

        /// Returns nil after the timeout. Calls of libvirt cannot be cancelled, so the check may go on.
        func findings() async -> [Finding]? {
            let (results, sink) = AsyncStream<[Finding]?>.makeStream()
            let work = Task { sink.yield(await body()) }
            let timer = Task {
                try await Task.sleep(for: .seconds(seconds))
                sink.yield(nil)
            }
            defer {
                work.cancel()
                timer.cancel()
            }
            // A cancelled check removes what it has created, and the caller waits for that.
            let first = Task { await results.first { _ in true } ?? nil }
            return await withTaskCancellationHandler {
                await first.value
            } onCancel: {
                work.cancel()
            }
        }
    }

    private func memory() -> Finding {
        let lines = (try? String(contentsOfFile: "/proc/meminfo", encoding: .utf8))?.split(separator: "\n") ?? []
        let available = lines.first { $0.hasPrefix("MemAvailable:") }?.split(separator: " ").dropFirst().first.flatMap { Int($0) }
        guard let mebibytes = available.map({ $0 >> 10 }) else { return Finding(.warning, "memory", "cannot be read") }
        guard mebibytes >= 4096 else {
            return Finding(.warning, "memory", "only \(mebibytes) MiB are available; a lab of three machines needs 4096")
        }
        return Finding(.good, "memory", "\(mebibytes) MiB are available")
    }

    private static let tools: [HostTool] = [
        HostTool(name: "ssh", package: "openssh-client", fedora: "openssh-clients", purpose: "log into machines"),
        HostTool(name: "ssh-keygen", package: "openssh-client", fedora: "openssh", purpose: "make a machine's key"),
        HostTool(
            name: "qemu-system-\(Architecture.host.rawValue)", package: Architecture.host.hypervisorPackage,
            fedora: Architecture.host == .x86 ? "qemu-system-x86-core" : "qemu-system-aarch64-core", purpose: "run machines"),
        HostTool(
            name: "dnsmasq", package: "dnsmasq-base", fedora: "dnsmasq", purpose: "serve the lab network's addresses and names"),
        HostTool(name: "curl", package: "curl", purpose: "fetch images from Docker Hub", isRequired: false),
        HostTool(name: "docker", package: "docker.io", fedora: "docker-cli", purpose: "talk to the engines", isRequired: false),
        HostTool(
            name: "virsh", package: "libvirt-clients", fedora: "libvirt-client", purpose: "show consoles", isRequired: false),
        .diskConverter, .xorriso,
        HostTool(name: "skopeo", package: "skopeo", purpose: "load and build container images", isRequired: false),
    ]

    private static let builders = [
        HostTool(
            name: "docker-registry", package: "docker-registry", fedora: "docker-distribution", purpose: "build container images",
            isRequired: false),
        HostTool(name: "mmdebstrap", package: "mmdebstrap", purpose: "build images", isRequired: false),
        HostTool(
            name: "newuidmap", package: "uidmap", fedora: "shadow-utils", purpose: "build images without root", isRequired: false),
    ]

    private func tools() -> [Finding] {
        let builders = Self.builders.filter { $0.name != "newuidmap" || geteuid() != 0 }
        return (Self.tools + builders).map { tool in
            if let path = Program.companion(tool.name)?.path ?? Command.path(of: tool.name) {
                // Programs from snap cannot read hidden folders.
                guard tool.name == "docker", path.hasPrefix("/snap/"), machines.store.root.path.contains("/.") else {
                    return Finding(.good, tool.name, path)
                }
                return Finding(
                    .warning, tool.name, "comes from snap and cannot read the certificates in \(machines.store.root.path)",
                    remedy: "export MACHINE_STORAGE_PATH=$HOME/machines")
            }
            if ImageRecipe.packagedImages != nil, builders.contains(where: { $0.name == tool.name }) {
                return Finding(.good, tool.name, "is not needed with the package of images")
            }
            return Finding(
                tool.isRequired ? .bad : .warning, tool.name, "is missing; it is needed to \(tool.purpose)",
                remedy: tool.installation)
        }
    }

    private func store() -> [Finding] {
        let path = machines.store.root.path
        do { try MachineStore.makeFolder(machines.store.root) } catch {
            return [
                Finding(
                    .bad, "store", "cannot create \(path): \(error.localizedDescription)",
                    remedy: "sudo chown -R $USER '\(path)'")
            ]
        }
        guard FileManager.default.isWritableFile(atPath: path) else {
            return [Finding(.bad, "store", "\(path) is not writable", remedy: "sudo chown -R $USER '\(path)'")]
        }
        var findings = [Finding(.good, "store", path)]
        let certificate = machines.certificates.paths.authority
        if let expiry = try? CertificateFiles.expiry(of: certificate) {
            let days = Int(expiry.timeIntervalSinceNow / 86_400)
            findings.append(
                days > 30
                    ? Finding(.good, "certificates", "valid for \(days) days")
                    : Finding(
                        .warning, "certificates", days < 0 ? "have expired" : "expire in \(days) days",
                        remedy: "\(Program.name) regenerate-certs --client-certs --force $(\(Program.name) ls -q)"))
        }
        let old = machines.all().compactMap { try? $0.machine.get() }.filter { $0.certificateNotice != nil }.map(\.name).sorted()
        if !old.isEmpty {
            findings.append(
                Finding(
                    .warning, "certificates", "some clients, such as Python 3.13, refuse those of \(old.joined(separator: ", "))",
                    remedy: "\(Program.name) regenerate-certs --force \(old.joined(separator: " "))"))
        }
        return findings
    }

    private func images() -> [Finding] {
        ImageRecipe.Kind.allCases.map { kind in
            let build = "\(Program.name) image build \(kind)"
            do {
                guard let found = try ImageCache(store: machines.store).current(kind) else {
                    return Finding(kind == .node ? .bad : .warning, "\(kind) image", "has not been built", remedy: build)
                }
                return Finding(.good, "\(kind) image", found.digest)
            } catch { return Finding(.bad, "\(kind) image", "\(error)", remedy: build) }
        }
    }

    private func libvirt() async -> [Finding] {
        do {
            return try await machines.host.perform { connection in
                let versions = try "libvirt \(connection.libvirtVersion), QEMU \(connection.hypervisorVersion)"
                return [Finding(.good, "libvirt", try "\(connection.uri) answers (\(versions))")]
            }
        } catch MachineError.libvirtUnavailable(let text, let remedy) {
            return [Finding(.bad, "libvirt", text, remedy: remedy)]
        } catch { return [Finding(.bad, "libvirt", "\(error)")] }
    }

    /// If QEMU's user cannot open /dev/kvm, libvirt probes QEMU again at every start, which takes 80 s under emulation.
    private func devicePermissions() async -> [Finding] {
        let owner = try? await machines.host.perform { try $0.hypervisorOwner(virtualizationType: "kvm")?.user }
        // Root can open every device.
        if owner == 0, FileManager.default.fileExists(atPath: "/dev/kvm") {
            return [Finding(.good, "/dev/kvm", "open to QEMU, which runs as root")]
        }
        guard let attributes = try? FileManager.default.attributesOfItem(atPath: "/dev/kvm"),
            let mode = attributes[.posixPermissions] as? Int
        else {
            return [
                Finding(
                    .warning, "/dev/kvm", "does not exist: machines are emulated, which is slow",
                    remedy: "sudo modprobe kvm_intel || sudo modprobe kvm_amd")
            ]
        }
        let group = attributes[.groupOwnerAccountName] as? String
        if mode & 0o006 == 0o006 || (mode & 0o060 == 0o060 && group == "kvm") {
            return [Finding(.good, "/dev/kvm", "open to QEMU")]
        }
        return [
            Finding(
                .warning, "/dev/kvm", "is closed to the user that QEMU runs as: every start may take 80 s longer",
                remedy: "sudo chgrp kvm /dev/kvm && sudo chmod 660 /dev/kvm")
        ]
    }

    private func network() async -> [Finding] {
        do {
            let name = machines.store.network
            return try await machines.host.perform { connection in
                if let network = try LabNetwork.find(connection, name: name) {
                    guard try network.network.isActive else {
                        if let obstacle = network.obstacle { return [Finding(.bad, "network", obstacle)] }
                        return [
                            Finding(.warning, "network", "\"\(name)\" is down; the next start brings it up")
                        ]
                    }
                    return [Finding(.good, "network", "\"\(name)\" has \(network.subnet)")]
                }
                let subnet = try LabNetwork.freeSubnet(connection)
                guard subnet == MachineSubnet.standard else {
                    return [
                        Finding(.warning, "network", "\(MachineSubnet.standard) is taken; the lab network will have \(subnet)")
                    ]
                }
                return [Finding(.good, "network", "\(subnet) is free")]
            }
        } catch { return [Finding(.bad, "network", "\(error)", remedy: "virsh -c \(machines.libvirtURI) net-list --all")] }
    }

    private func pool() async -> [Finding] {
        do {
            return try await machines.host.perform { connection in
                guard let pool = try DiskPool.find(connection) else {
                    return [Finding(.good, "disks", "the storage pool will be created with the first machine")]
                }
                let gibibytes = try pool.pool.info.available >> 30
                let path = try pool.pool.targetPath ?? DiskPool.name
                return [
                    gibibytes >= 5
                        ? Finding(.good, "disks", "\(path) has \(gibibytes) GiB left")
                        : Finding(
                            .warning, "disks", "\(path) has only \(gibibytes) GiB left",
                            remedy: "\(Program.name) image ls; \(Program.name) image rm DIGEST")
                ]
            }
        } catch { return [Finding(.bad, "disks", "\(error)", remedy: "virsh -c \(machines.libvirtURI) pool-list --all")] }
    }

    private func acceleration() async -> Finding {
        let resources = machines.resources
        do {
            let image = try ImageCache(store: machines.store).currentGuestImage()
            let base = try await resources.ensureBase(image) { _ in }
            let verdict = try await resources.acceleration.verdict(base: base) { _ in }
            return verdict.works
                ? Finding(.good, "KVM", "runs a kernel")
                : Finding(.warning, "KVM", "\(verdict.reason): machines are emulated, which is slow")
        } catch { return Finding(.warning, "KVM", "cannot be checked yet: \(error)") }
    }

    private func containers() async -> [Finding] {
        let findings =
            mayUseLightMachines
            ? await TestMachines(machines).run()
            : [Finding(.good, "containers", "are not tried, because MACHINE_LIGHT forbids them")]
        // Machines of another computer have its firewall.
        guard !findings.contains(where: { $0.subject == "firewall" }), TemplateBuilder.isPossible(uri: machines.libvirtURI) else {
            return findings
        }
        return findings + [Finding(.good, "firewall", "is not tried without a light machine; each new machine tries it")]
    }

    private func forks() async -> Finding {
        let uri = machines.libvirtURI
        do {
            let newest = try await machines.templates().first
            return try await machines.host.perform { connection in
                ForkDiagnosis(
                    uri: uri, newest: newest.map { .init(digest: $0.digest, sharesMemory: $0.sharesMemory) },
                    mayShareMemory: MachineTemplate.mayShareMemory,
                    confinement: ForkDiagnosis.confinement(inCapabilities: try connection.capabilities())
                        .filter { !$0.permitsSharing },
                    pool: try DiskPool.find(connection)?.pool.targetPath ?? "/var/lib/libvirt/images/\(DiskPool.name)"
                ).finding
            }
        } catch { return Finding(.warning, "forks", "cannot be checked: \(error)") }
    }
}
