import Libvirt
import MachineModel

/// The libvirt domain of a machine that runs as a container, in the format of libvirt's LXC driver.
struct ContainerXML: Sendable {
    var name: String
    var uuid: String
    var memoryMiB: Int
    var cpus: Int
    /// The folder with the guest image's files. Containers cannot write to it.
    var image: String
    /// The folder with the machine's own files (``ContainerFolder``).
    var files: String
    /// The folder with the swarmd that containers share; nil if this one has its own, or none.
    var swarmd: String?
    var network: String
    var mac: String
    /// Path of the machine's store.
    var store: String
    /// Further network cards.
    var cards: [(network: String, mac: String)] = []

    /// The variable lets systemd accept hosts with version 1 of cgroups. The engine needs most capabilities, but not those that change
    /// the host's kernel, clock or log.
    var text: String {
        """
        <domain type='lxc'>
          <name>\(XMLText.escape(name))</name>
          <uuid>\(uuid)</uuid>
          <metadata>
            <machine:machine xmlns:machine='\(DomainXML.namespace)' store='\(XMLText.escape(store))'/>
          </metadata>
          <memory unit='MiB'>\(memoryMiB)</memory>
          <vcpu>\(cpus)</vcpu>
          <os>
            <type arch='\(Architecture.host.rawValue)'>exe</type>
            <init>/bin/sh</init>
            <initarg>-c</initarg>
            <initarg>\(XMLText.escape(ContainerFolder.initialization))</initarg>
            <initenv name='SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE'>1</initenv>
          </os>
          <features>
            <privnet/>
            <capabilities policy='allow'>
              <mknod state='on'/>
              <mac_admin state='off'/><sys_module state='off'/><sys_rawio state='off'/><sys_time state='off'/><syslog state='off'/>
            </capabilities>
          </features>
          <on_poweroff>destroy</on_poweroff>
          <on_reboot>restart</on_reboot>
          <on_crash>destroy</on_crash>
          <devices>
            <filesystem type='mount'>
              <source dir='\(XMLText.escape(image))'/>
              <target dir='/'/>
              <readonly/>
            </filesystem>
            <filesystem type='mount'>
              <source dir='\(XMLText.escape(files))'/>
              <target dir='/mnt'/>
            </filesystem>
            \(swarmd.map(Self.sharedFolder) ?? "")
            \(([(network, mac)] + cards).map(Self.interface).joined(separator: "\n    "))
            <console type='pty'/>
          </devices>
        </domain>
        """
    }

    static func interface(network: String, mac: String) -> String {
        """
        <interface type='network'>
              <mac address='\(mac)'/>
              <source network='\(XMLText.escape(network))'/>
            </interface>
        """
    }

    /// Returns a domain's definition with the present ``ContainerFolder/initialization``; nil if it has that one.
    static func updatingInitialization(in xml: String) -> String? {
        guard let domain = XMLReader(xml), let script = domain.elements(at: "/domain/os/initarg[2]").first,
            script.text(at: ".") != ContainerFolder.initialization
        else { return nil }
        script.setText(ContainerFolder.initialization)
        return domain.documentText
    }

    /// The place of the shared swarmd while the container starts.
    private static let shared = "/mnt/shared"

    /// The path of the shared swarmd in a domain's definition.
    static func sharedFolder(in xml: String) -> String? {
        XMLReader(xml)?.text(at: "/domain/devices/filesystem[target/@dir='\(shared)']/source/@dir")
    }

    private static func sharedFolder(_ path: String) -> String {
        """
        <filesystem type='mount'>
              <source dir='\(XMLText.escape(path))'/>
              <target dir='\(shared)'/>
              <readonly/>
            </filesystem>
        """
    }
}
