import Foundation
import Libvirt
import MachineModel

/// The libvirt domain of one machine, in libvirt's domain XML format.
struct DomainXML: Sendable {
    /// Namespace of the metadata element that names the machine's store.
    static let namespace = "urn:swarmlab:machine:1"

    var name: String
    var uuid: String
    var memoryMiB: Int
    var cpus: Int
    var hardwareAcceleration: Bool
    var architecture = Architecture.host
    /// The kernel that QEMU starts; nil boots from the disk.
    var base: DiskPool.BaseImage?
    var disk: String
    /// The disk with swarmd, if the machine runs it.
    var swarmd: SwarmdVolume?
    /// The libvirt network of the card; nil leaves the card unconnected.
    var network: String?
    var mac: String
    /// Path of the machine's store.
    var store: String
    /// Path of the serial console's log on the host.
    var consoleLog: String?
    /// The file that backs the guest's memory; nil uses anonymous memory.
    var memory: MemoryFile?
    /// Lets QEMU wait for a migration stream instead of booting.
    var waitsForState = false
    /// Link state of the network card.
    var isConnected = true
    /// The paths of further disks.
    var disks: [String] = []
    var cards: [Card] = []
    /// The path of the disk for cloud-init.
    var seed: String?
    /// The path of the UEFI variables; nil boots with a BIOS.
    var nvram: String?
    /// True if this QEMU emulates `cmpxchg16b` correctly.
    var hasCorrectSwap = false

    /// A further network card.
    struct Card: Sendable {
        /// Nil leaves the card unconnected.
        var network: String?
        var mac: String
        var mtu: Int
    }

    /// A file that backs a guest's memory.
    struct MemoryFile: Sendable {
        var path: String
        /// True if the guest's writes reach the file; false if they go to private copies of its pages.
        var isWritten: Bool
    }

    /// Features that slow emulated machines down. With `erms`, programs copy memory byte by byte. With `smap`, each access to user
    /// memory ends a block of translated code. `pku` adds work to task switches, and `la57` a level to page tables.
    private static let slowFeatures = ["erms", "la57", "pku", "smap"]

    /// Every feature that QEMU can emulate, except slow ones.
    ///
    /// QEMU before 8.0 leaves flags other than ZF undefined after `cmpxchg16b`, which crashes guest kernels at random. But Swift's runtime
    /// and programs for x86-64-v2 require the instruction. A machine keeps it if a parameter keeps its kernel from using it. The remaining risk is
    /// small: an interrupt would have to hit the instruction that follows a failed swap in such a program.
    private var emulatedProcessor: String {
        // Newer ARM models sign pointers, which is slow to emulate.
        if architecture == .arm { return "<cpu mode='custom'><model>cortex-a72</model></cpu>" }
        let hasSwap = swarmd != nil || base.map { $0.commandLine.contains("clearcpuid=cx16") } ?? hasCorrectSwap
        let disabled = Self.slowFeatures + (hasSwap ? [] : ["cx16"])
        return "<cpu mode='maximum'>\(disabled.map { "<feature policy='disable' name='\($0)'/>" }.joined())</cpu>"
    }

    /// The guest calibrates an emulated TSC against a timer at boot. On a busy host the result can be wrong by a factor of two,
    /// and certificates then seem to be not valid yet. HPET has a fixed frequency and costs no more.
    private static let emulatedClock = " tsc=unstable clocksource=hpet"

    /// QEMU finds translated code by its address. With random addresses it translates a program again each time it starts.
    private static let fixedAddresses = " norandmaps"

    /// Hardening and statistics that take much of an emulated processor's time. `machine.emulated` makes the initial RAM disk choose
    /// longer time slices.
    private static let leanKernel =
        " init_on_alloc=0 hardened_usercopy=off randomize_kstack_offset=off psi=0 cgroup.memory=nokmem,nosocket noautogroup"
        + " machine.emulated"

    /// crun starts a container with far fewer instructions than runc. systemd passes the variable on to the engine. The guest has no
    /// D-Bus, which crun needs for the cgroup driver `systemd`.
    private static let smallRuntime =
        #" "systemd.setenv=DOCKER_OPTS=--add-runtime=crun=/usr/bin/crun --default-runtime=crun"#
        + #" --exec-opt=native.cgroupdriver=cgroupfs""#

    /// Size of QEMU's cache for translated code, in MiB per machine: by default 1/32 of this computer's memory. QEMU empties a full
    /// cache and translates everything again.
    private static let translationMiB: Int = {
        let wanted = ProcessInfo.processInfo.environment["SWARMLAB_TRANSLATION_MIB"].flatMap(Int.init)
        return min(max(wanted ?? Int(ProcessInfo.processInfo.physicalMemory >> 25), 16), 1024)
    }()

    /// There is no balloon, because an inflating one makes QEMU punch holes into the memory file that forks share.
    var text: String {
        """
        <domain type='\(hardwareAcceleration ? "kvm" : "qemu")' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
          <name>\(XMLText.escape(name))</name>
          <uuid>\(uuid)</uuid>
          <metadata>
            <machine:machine xmlns:machine='\(Self.namespace)' store='\(XMLText.escape(store))'/>
          </metadata>
          <memory unit='MiB'>\(memoryMiB)</memory>
          <vcpu>\(cpus)</vcpu>
          <os\(nvram == nil ? "" : " firmware='efi'")>
            <type arch='\(architecture.rawValue)' machine='\(architecture.board)'>hvm</type>
            \(base.map(directBoot) ?? "<boot dev='hd'/>")\(nvram.map(Self.uefi) ?? "")
          </os>
          <features>\(Self.firmware(architecture))\(hardwareAcceleration ? "" : Self.translation)</features>
          \(hardwareAcceleration ? "<cpu mode='host-passthrough'/>" : emulatedProcessor)
          <clock offset='utc'/>
          <on_poweroff>destroy</on_poweroff>
          <on_reboot>restart</on_reboot>
          <on_crash>destroy</on_crash>
          <devices>
            <disk type='file' device='disk'>
              <driver name='qemu' type='qcow2' discard='unmap'/>
              <source file='\(XMLText.escape(disk))'/>
              <target dev='vda' bus='virtio'/>
            </disk>\(swarmd.map { "\n    " + $0.device(target: "vdb") } ?? "")\(furtherDisks)\(cloudDevices)
            \(interface)\(furtherCards)
            <serial type='pty'>
              \(consoleLog.map { "<log file='\(XMLText.escape($0))' append='off'/>" } ?? "")
              <target port='0'/>
            </serial>
            <console type='pty'/>
            <channel type='unix'>
              <target type='virtio' name='org.qemu.guest_agent.0'/>
            </channel>
            <memballoon model='none'/>
            <rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>
          </devices>\(commandLine)
          \(Self.quickStart)
        </domain>
        """
    }

    private func directBoot(_ base: DiskPool.BaseImage) -> String {
        """
        <kernel>\(XMLText.escape(base.kernel))</kernel>
            <initrd>\(XMLText.escape(base.initrd))</initrd>
            <cmdline>\(XMLText.escape(base.commandLine + kernelParameters))</cmdline>
        """
    }

    /// libvirt finds the host's OVMF. Without Secure Boot, unsigned boot loaders and kernel modules work.
    private static func uefi(nvram: String) -> String {
        "<firmware><feature enabled='no' name='secure-boot'/></firmware><nvram>\(XMLText.escape(nvram))</nvram>"
    }

    /// The seed is the last disk, so that further disks begin at `vdb` in the guest. The GRUB of Debian's images resets a machine that
    /// has no display.
    private var cloudDevices: String {
        guard let seed else { return "" }
        return """

                <disk type='file' device='disk' snapshot='no'>
                  <driver name='qemu' type='raw'/>
                  <source file='\(XMLText.escape(seed))'/>
                  <target dev='vdz' bus='virtio'/>
                  <readonly/>
                </disk>
                <video><model type='vga'/></video>
            """
    }

    /// The guest waits at boot for the disk with this serial number. The first guest images know the parameter as `machine.injected`.
    private var kernelParameters: String {
        (hardwareAcceleration ? "" : emulationParameters)
            + (swarmd.map { " machine.swarmd=\($0.serial) machine.injected=\($0.serial)" } ?? "")
    }

    private var emulationParameters: String {
        Self.fixedAddresses + Self.leanKernel + Self.smallRuntime + (architecture == .x86 ? Self.emulatedClock : "")
    }

    /// ARM machines without UEFI have no ACPI.
    private static func firmware(_ architecture: Architecture) -> String { architecture == .x86 ? "<acpi/><apic/>" : "" }

    private static let translation = "<tcg><tb-cache unit='MiB'>\(translationMiB)</tb-cache></tcg>"

    var interface: String { Self.interface(network: network, mac: mac, "<link state='\(isConnected ? "up" : "down")'/>") }

    private var furtherCards: String {
        cards.map { "\n    " + Self.interface(network: $0.network, mac: $0.mac, "<mtu size='\($0.mtu)'/>") }.joined()
    }

    /// Machines do not boot from the network, and the card's firmware is in a package that not every host has.
    private static func interface(network: String?, mac: String, _ setting: String) -> String {
        """
        <interface type='\(network == nil ? "ethernet" : "network")'>
              <mac address='\(mac)'/>
              \(network.map { "<source network='\(XMLText.escape($0))'/>" } ?? "")
              <model type='virtio'/>
              <rom enabled='no'/>
              \(setting)
            </interface>
        """
    }

    private var furtherDisks: String {
        zip(MachineDisk.all(of: name, further: disks.count).dropFirst(), disks).map { disk, path in
            """

                <disk type='file' device='disk'>
                  <driver name='qemu' type='qcow2' discard='unmap'/>
                  <source file='\(XMLText.escape(path))'/>
                  <target dev='\(disk.target)' bus='virtio'/>
                  <serial>\(disk.serial)</serial>
                </disk>
            """
        }.joined()
    }

    /// Makes libvirt ask QEMU for all features of the processor at once. Otherwise it asks 400 questions, and QEMU reads them byte by
    /// byte, which takes three quarters of the time of a start.
    private static let quickStart =
        "<qemu:capabilities><qemu:del capability='cpu-unavailable-features'/></qemu:capabilities>"

    /// QEMU arguments that libvirt's format cannot express.
    private var commandLine: String {
        var words: [String] = []
        if let memory {
            // QEMU escapes a comma in a value by doubling it.
            let path = memory.path.split(separator: ",", omittingEmptySubsequences: false).joined(separator: ",,")
            words += [
                "-object",
                "memory-backend-file,id=ram0,size=\(memoryMiB)M,mem-path=\(path),share=\(memory.isWritten ? "on" : "off")",
                "-machine", "memory-backend=ram0",
            ]
        }
        if waitsForState { words += ["-incoming", "defer"] }
        guard !words.isEmpty else { return "" }
        let arguments = words.map { "<qemu:arg value='\(XMLText.escape($0))'/>" }.joined()
        return "\n  <qemu:commandline>\(arguments)</qemu:commandline>"
    }

    /// A domain whose kernel powers it off immediately, for testing hardware acceleration.
    static func accelerationCheck(name: String, uuid: String, base: DiskPool.BaseImage) -> String {
        """
        <domain type='kvm'>
          <name>\(name)</name>
          <uuid>\(uuid)</uuid>
          <memory unit='MiB'>256</memory>
          <vcpu>1</vcpu>
          <os>
            <type arch='\(Architecture.host.rawValue)' machine='\(Architecture.host.board)'>hvm</type>
            <kernel>\(XMLText.escape(base.kernel))</kernel>
            <initrd>\(XMLText.escape(base.initrd))</initrd>
            <cmdline>\(XMLText.escape(base.commandLine)) machine.probe</cmdline>
          </os>
          <features>\(firmware(.host))</features>
          <cpu mode='host-passthrough'/>
          <on_poweroff>destroy</on_poweroff>
          <on_crash>destroy</on_crash>
          <devices><memballoon model='none'/></devices>
        </domain>
        """
    }
}

/// Reads and edits the XML of existing domains, as libvirt returns it.
extension DomainXML {
    /// A disk with swarmd that is attached to a domain.
    struct SwarmdAttachment: Equatable {
        var serial: String
        var path: String
        /// The device's name in the guest, for example `vdb`.
        var target: String
    }

    /// The file of one of a machine's own disks.
    static func diskPath(in xml: String, target: String = "vda") -> String? {
        XMLReader(xml)?.text(at: "/domain/devices/disk[target/@dev='\(target)']/source/@file")
    }

    /// Returns the XML with another file for one of the machine's own disks, and without the backing chain that libvirt recorded for the
    /// old one.
    static func replacingDisk(in xml: String, target: String = "vda", with path: String) -> String {
        guard let disk = XMLReader(xml)?.elements(at: "/domain/devices/disk[target/@dev='\(target)'][source/@file]").first else {
            return xml
        }
        for source in disk.elements(at: "source") { source.set("file", to: path) }
        for chain in disk.elements(at: "backingStore") { chain.remove() }
        return disk.documentText ?? xml
    }

    /// Returns the XML without the backing chains that libvirt has recorded; nil if it has none.
    static func withoutBackingChains(_ xml: String) -> String? {
        guard let reader = XMLReader(xml) else { return nil }
        let chains = reader.elements(at: "/domain/devices/disk/backingStore[source]")
        guard !chains.isEmpty else { return nil }
        for chain in chains { chain.remove() }
        return reader.documentText
    }

    static func hasDiskLimit(_ xml: String) -> Bool {
        XMLReader(xml)?.text(at: "/domain/devices/disk/iotune/total_bytes_sec") != nil
    }

    static func memoryBytes(in xml: String) -> Int? {
        XMLReader(xml)?.text(at: "/domain/memory[@unit='KiB']").flatMap { Int($0) }.map { $0 << 10 }
    }

    /// Returns true for a fork that has not booted since.
    static func hasMemoryFile(_ xml: String) -> Bool { arguments(in: xml).contains { $0.hasPrefix("memory-backend-file,") } }

    private static func arguments(in xml: String) -> [String] {
        XMLReader(xml)?.texts(at: "/domain/*[local-name()='commandline']/*/@value") ?? []
    }

    /// Returns the XML of a domain whose QEMU waits for a migration stream. That of a fork does so already.
    static func waitingForState(_ xml: String) -> String {
        guard !arguments(in: xml).contains("-incoming"), let end = xml.ranges(of: "</domain>").last else { return xml }
        let element =
            "<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'><arg value='-incoming'/><arg value='defer'/></commandline>"
        return xml.replacingCharacters(in: end, with: element + "</domain>")
    }

    /// Returns the XML of a domain that continues its console's log. Otherwise each start of QEMU empties it.
    static func continuingConsole(_ xml: String) -> String {
        xml.replacing(#/(<log [^>]*append=)["']off["']/#) { "\($0.1)'on'" }
    }

    /// Returns the XML of a fork with anonymous memory instead of its template's file.
    ///
    /// A restore overwrites all pages. With the file, the kernel would first copy each of them, and could not use huge pages.
    static func withoutMemoryFile(_ xml: String) -> String {
        guard let reader = XMLReader(xml) else { return xml }
        for argument in reader.elements(at: "/domain/*[local-name()='commandline']/*") {
            guard let match = argument["value"]?.prefixMatch(of: #/memory-backend-file,(id=ram0,size=\d+M),/#) else { continue }
            argument.set("value", to: "memory-backend-ram,\(match.1)")
        }
        return reader.documentText ?? xml
    }

    static func swarmdDisks(in xml: String) -> [SwarmdAttachment] {
        guard let reader = XMLReader(xml) else { return [] }
        let disks = "/domain/devices/disk"
        return reader.texts(at: "\(disks)/serial[starts-with(., '\(SwarmdDisk.serial(""))')]").compactMap { serial in
            let disk = "\(disks)[serial='\(serial)']"
            guard let path = reader.text(at: "\(disk)/source/@file"), let target = reader.text(at: "\(disk)/target/@dev") else {
                return nil
            }
            return SwarmdAttachment(serial: serial, path: path, target: target)
        }
    }
}

extension Connection {
    /// True if libvirt has found UEFI firmware for virtual machines. Blocks.
    var hasUEFI: Bool {
        get throws {
            let capabilities = try domainCapabilities(arch: Architecture.host.rawValue, machine: Architecture.host.board)
            return XMLReader(capabilities)?.texts(at: "/domainCapabilities/os/enum[@name='firmware']/value").contains("efi")
                == true
        }
    }

    /// True from QEMU 8.0 on, which emulates `cmpxchg16b` correctly. Blocks.
    var emulatesSwapCorrectly: Bool { get throws { try hypervisorVersion.major >= 8 } }
}
