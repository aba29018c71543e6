import Foundation
import Libvirt
import Testing

@testable import MachineCore
@testable import MachineModel

struct HostShellTests {
    @Test func `a container receives script and arguments as they are`() throws {
        let words = ["/bin/sh", "-c", "echo \"$1\" >&2 && \\\n\ttrue", "it's", "<a & b>"]
        let document = try #require(XMLReader(HostShell.xml(name: "n1@alice", command: words)))
        #expect(document.texts(at: "/domain/os/init | /domain/os/initarg") == words)
    }

    @Test func `the engine of a new container starts with its options`() throws {
        var options = EngineOptions()
        options.storageDriver = "vfs"
        let identity = GuestIdentity(
            hostname: "n1", uuid: "233d4753-985f-4bcc-99d4-10e8883a6dfc", mac: "52:54:00:a8:63:64", address: "192.168.99.100/24",
            login: ("docker", "ssh-rsa AAAA\n"), hostKey: .init(privateKey: "PRIVATE", publicKey: "PUBLIC"), nameServer: nil,
            authority: "CA", certificate: "CERT", key: "KEY",
            engine: EngineConfiguration(provider: "virtualbox", options: options, mirror: nil))
        let dropIn = ContainerFolder.systemFiles(identity).first { $0.path == GuestSettings.dropInPath }
        #expect(dropIn?.content.contains("=dockerd $DOCKER_OPTS $EXTRA_ARGS -H fd:// --storage-driver vfs\n") == true)
    }

    @Test func `files of a new container keep owner, mode and content`() throws {
        let file = GuestFile("/home/docker/.ssh/authorized_keys", "a key\n", mode: 0o600, owner: "docker")
        #expect(try ContainerFolder.line(file) == "600 docker /home/docker/.ssh/authorized_keys YSBrZXkK\n")
        #expect(throws: MachineError.self) { try ContainerFolder.line(GuestFile("/etc/motd", "", owner: "a user")) }
    }
}
