import Foundation
import GoTemplate
import MachineModel
import Testing

@testable import MachineCommands

@Suite struct InspectTests {
    /// Returns a configuration with additional JSON members in its `HostOptions`. Each member ends with a comma.
    private func configuration(_ members: String) throws -> HostConfiguration {
        let text = """
            {"ConfigVersion": 3, "Name": "n1", "DriverName": "virtualbox",
             "Driver": {"IPAddress": "192.168.99.100", "MachineName": "n1", "SSHUser": "docker", "SSHPort": 22, "CPU": 1,
               "SSHKeyPath": "/home/u/.docker/machine/machines/n1/id_rsa", "StorePath": "/home/u/.docker/machine",
               "Memory": 1024, "DiskSize": 20000, "LibvirtURI": "qemu:///system", "Network": "swarmlab"},
             "HostOptions": {\(members)
               "EngineOptions": {"ArbitraryFlags": [], "Env": [], "InsecureRegistry": [], "Labels": ["a=b"], "StorageDriver": "",
                 "RegistryMirror": [], "InstallURL": "https://get.docker.com"},
               "AuthOptions": {"CertDir": "/c", "CaCertPath": "/c/ca.pem", "CaPrivateKeyPath": "/c/ca-key.pem",
                 "ClientCertPath": "/c/cert.pem", "ClientKeyPath": "/c/key.pem", "ServerCertPath": "/m/n1/server.pem",
                 "ServerKeyPath": "/m/n1/server-key.pem", "ServerCertSANs": [], "StorePath": "/m/n1"}}}
            """
        return try JSONDecoder().decode(HostConfiguration.self, from: Data(text.utf8))
    }

    @Test func `missing SwarmOptions get docker-machine's defaults`() throws {
        let configuration = try configuration("")
        #expect(configuration.options.swarm == SwarmOptions())
        try expectGolden(InspectOutput.json(try Value(encoding: configuration)), "inspect")
    }

    @Test(arguments: [
        ("{{.HostOptions.SwarmOptions.IsSwarm}}", "false"), ("{{.HostOptions.SwarmOptions.Master}}", "false"),
        ("{{.HostOptions.SwarmOptions.Host}}", "tcp://0.0.0.0:3376"), ("{{.HostOptions.SwarmOptions.Image}}", "swarm:latest"),
        ("{{.HostOptions.SwarmOptions.Strategy}}", "spread"), ("{{json .HostOptions.SwarmOptions.Env}}", "null"),
        ("{{.HostOptions.SwarmOptions.Discovery}}", ""), ("{{json .HostOptions.SwarmOptions.ArbitraryFlags}}", "[]"),
    ])
    func `templates can use docker-machine's SwarmOptions`(template: String, text: String) throws {
        let value = try Value(encoding: try configuration(""))
        #expect(try InspectOutput.formatted(value, template: template) == text + "\n")
    }

    @Test func `members of other drivers are printed`() throws {
        let file: Value = ["Driver": ["DropletID": 12, "CPU": 7], "Name": "n2", "RawDriver": "x"]
        let value = InspectOutput.adding(file, to: try Value(encoding: try configuration("")))
        #expect(
            try InspectOutput.formatted(value, template: "{{.Driver.DropletID}} {{.RawDriver}} {{.Driver.CPU}} {{.Name}}")
                == "12 x 1 n1\n")
    }

    @Test func `SwarmOptions written by docker-machine are preserved`() throws {
        let configuration = try configuration(
            #""SwarmOptions": {"IsSwarm": true, "Master": true, "Discovery": "token://1", "ArbitraryFlags": null, "Overcommit": 0.05},"#
        )
        let swarm = configuration.options.swarm
        #expect(swarm.isSwarm && swarm.isMaster && !swarm.isAgent && swarm.discovery == "token://1")
        #expect(swarm.arbitraryFlags.isEmpty && swarm.overcommit == 0.05 && swarm.strategy == "spread")
        let again = try JSONDecoder().decode(HostConfiguration.self, from: configuration.json())
        #expect(again == configuration)
    }
}
