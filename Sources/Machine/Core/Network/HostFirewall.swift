import Foundation
import MachineModel

/// The programs that filter packets on this computer. Knows the commands that let machines pass: for good, and in all of libvirt's
/// networks, whose bridges are called `virbr…`.
public struct HostFirewall: Sendable, Equatable {
    var hasUFW = false
    var hasFirewalld = false
    /// Docker drops forwarded packets that no rule of iptables accepts, and libvirt may have written its rules with nftables.
    var hasDocker = false
    /// True if packets between two machines pass the firewall.
    var filtersBridges = false
    var daemons = LibvirtDaemons.one

    /// A connection that machines need.
    enum Path: Sendable, CaseIterable {
        case dhcp, nameServer, registry, peers, internet

        var isForwarded: Bool { self == .peers || self == .internet }
    }

    public static var current: HostFirewall {
        func text(_ path: String) -> String { (try? String(contentsOfFile: path, encoding: .utf8)) ?? "" }
        let files = FileManager.default
        return HostFirewall(
            hasUFW: text("/etc/ufw/ufw.conf").contains("\nENABLED=yes"),
            // systemd has this link for each unit that runs.
            hasFirewalld: (try? files.destinationOfSymbolicLink(atPath: "/run/systemd/units/invocation:firewalld.service"))
                != nil,
            hasDocker: files.fileExists(atPath: "/sys/class/net/docker0"),
            filtersBridges: text("/proc/sys/net/bridge/bridge-nf-call-iptables").hasPrefix("1"), daemons: .current)
    }

    var mayBlockPeers: Bool { filtersBridges && (hasUFW || hasDocker) }

    /// Returns the command that lets other computers reach a TCP port; nil if no firewall is known.
    public func opening(ports: [Int]) -> String? {
        if hasUFW { return Self.openingWithUFW(ports: ports) }
        let options = ports.map { "--add-port=\($0)/tcp" }.joined(separator: " ")
        return hasFirewalld ? "sudo firewall-cmd --permanent \(options) && sudo firewall-cmd --reload" : nil
    }

    public static func openingWithUFW(ports: [Int]) -> String {
        "sudo ufw allow \(ports.map(String.init).joined(separator: ","))/tcp"
    }

    /// - Parameter registryPort: the port that the blocked machine asks.
    func finding(for path: Path, registryPort: Int) -> Finding {
        let target =
            switch path {
            case .dhcp: "this computer's DHCP server"
            case .nameServer: "this computer's name server"
            case .registry: "the image registry at port \(registryPort) of this computer"
            case .peers: "each other"
            case .internet: "the internet"
            }
        let (name, remedy) = culprit(for: path, ports: Set(ImageOrder.allCases.map(\.port) + [registryPort]).sorted())
        return Finding(.warning, "firewall", "\(name) keeps the machines from reaching \(target)", remedy: remedy)
    }

    private func culprit(for path: Path, ports: [Int]) -> (name: String, remedy: String) {
        let list = ([53] + ports).map(String.init).joined(separator: ",")
        if hasUFW {
            return (
                "ufw",
                "sudo ufw allow in on virbr+ to any port \(list) proto tcp && sudo ufw allow in on virbr+ to any port 53,67 proto udp"
                    + " && sudo ufw route allow in on virbr+"
            )
        }
        if hasDocker, path.isForwarded {
            return (
                "Docker's firewall",
                #"sudo sed -i -e '1i firewall_backend = "iptables"' -e '/^firewall_backend/d' /etc/libvirt/network.conf && "#
                    + "sudo systemctl restart \(daemons == .one ? "libvirtd" : "virtnetworkd")"
            )
        }
        if hasFirewalld, !path.isForwarded {
            let additions = ports.map { "--add-port=\($0)/tcp" }.joined(separator: " ")
            return ("firewalld", "sudo firewall-cmd --permanent --zone=libvirt \(additions) && sudo firewall-cmd --reload")
        }
        let rule =
            path.isForwarded
            ? "sudo iptables -I FORWARD -i virbr+ -j ACCEPT && sudo iptables -I FORWARD -o virbr+ -m state --state ESTABLISHED -j ACCEPT"
            : "sudo iptables -I INPUT -i virbr+ -p tcp -m multiport --dports \(list) -j ACCEPT"
                + " && sudo iptables -I INPUT -i virbr+ -p udp -m multiport --dports 53,67 -j ACCEPT"
        return (
            "a firewall of this computer",
            "\(rule)  # add that to the firewall's configuration, too. In /etc/nftables.conf, begin the chain "
                + "\(path.isForwarded ? "forward" : "input") with: iifname \"virbr*\" accept"
        )
    }
}
