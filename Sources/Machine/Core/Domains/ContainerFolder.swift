import Foundation
import Libvirt
import MachineHost
import MachineModel
import Processes

/// The files of a machine that runs as a container, in libvirt's storage pool. `/usr/lib/swarmlab/container-init` (images/node) mounts
/// them:
///
///     root/  work/          changes to the guest image's files (an overlay)
///     docker/  containerd/  the engine's data
///     swarmd/               swarmd and its systemd units, if the machine runs it
///     swarmd.own/  .work/   changes to the program that the machine shares with others (``SharedSwarmd``)
///     layer/                a copy of the machine's ``CustomLayer``, until its first start
///     checkpoints/  next/   copies of root, docker and containerd (``LightCheckpoint``)
///     rewound/              the copy that a rewind is putting in place
///     group                 the control group that freezes the machine
///     log                   errors of the last start
///
/// Only root can open the folder. So libvirt stores the machine's identity there, and the machine itself creates the rest when it starts
/// for the first time (``initialization``). All calls block.
struct ContainerFolder: Sendable {
    /// The machine's name in libvirt.
    let domain: String
    let path: String

    /// - Parameter pool: the folder of the storage pool.
    init(domain: String, pool: String) {
        self.domain = domain
        path = "\(pool)/\(domain).container"
    }

    /// Creates the folder with everything that the first start needs.
    ///
    /// - Parameter work: a private folder for temporary files.
    func create(_ connection: Connection, _ identity: GuestIdentity, swarmd: SwarmdDisk?, work: URL) throws {
        let files = try identity.files + Self.systemFiles(identity) + (swarmd?.units(in: "/usr/lib/swarmd/units") ?? [])
        let list = work.appending(path: "identity")
        defer { try? FileManager.default.removeItem(at: list) }
        try Data(files.map { try Self.line($0) }.joined().utf8).writePrivately(to: list)
        _ = try withPool(connection, builds: true) { try $0.upload(list, as: "identity", mode: "0600") }
    }

    /// The errors of the machine's last start.
    func log(_ connection: Connection) throws -> String {
        try withPool(connection, builds: false) { pool in
            String(decoding: try pool.volume(named: "log")?.contents() ?? [], as: UTF8.self)
        }
    }

    /// Removes what an interrupted call may have left in libvirt. The files remain.
    func close(_ connection: Connection) throws { try connection.storagePool(named: poolName)?.destroy() }

    private var poolName: String { "swarmlab-\(domain)" }

    private func withPool<Value>(
        _ connection: Connection, builds: Bool, _ body: (StoragePool) throws -> Value
    ) throws -> Value {
        try DiskPool.withFolder(path, named: poolName, mode: "0700", builds: builds, connection, body)
    }

    /// The files that a VM's firmware, DHCP client and `apply-identity` provide.
    static func systemFiles(_ identity: GuestIdentity) -> [GuestFile] {
        [
            GuestFile("/etc/hostname", identity.hostname + "\n"),
            GuestFile("/etc/hosts", "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost\n\(identity.hostsLine)\n"),
            GuestFile("/etc/machine-id", identity.machineID + "\n", mode: 0o444),
            GuestFile(
                "/etc/systemd/network/05-eth0.network",
                """
                [Match]
                Name=eth0

                [Network]
                Address=\(identity.address)
                \(identity.nameServer.map { "Gateway=\($0)" } ?? "")
                LinkLocalAddressing=no
                IPv6AcceptRA=no

                """),
        ] + [identity.engine.localDropInFile].compactMap { $0 }
    }

    /// A line of the file `identity`: mode, owner, path and content.
    static func line(_ file: GuestFile) throws -> String {
        guard !file.owner.isEmpty, !file.owner.contains(where: \.isWhitespace) else {
            throw MachineError.failed("the guest image has no user \"\(file.owner)\": use \"docker\"")
        }
        return "\(String(file.mode, radix: 8)) \(file.owner) \(file.path) \(Data(file.content.utf8).base64EncodedString())\n"
    }

    /// The first program of a container, for `sh`.
    static let initialization = ShellScript(PackageResources.finish_rewind_sh, PackageResources.start_container_sh).text
}
