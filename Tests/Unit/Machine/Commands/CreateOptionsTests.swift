import GoFlags
import MachineModel
import Testing

@testable import MachineCommands

@Suite struct CreateOptionsTests {
    func options(_ line: String, environment: [String: String] = home) throws -> CreateOptions {
        try CreateOptions(try command("create \(line)", environment: environment), hostCPUs: 6)
    }

    func machine(_ line: String, environment: [String: String] = home) throws -> CreateRequest {
        try #require(try options(line, environment: environment).requests.first)
    }

    @Test func `a bare name creates docker-machine's default machine`() throws {
        let options = try options("n1")
        #expect(options.requests.count == 1 && options.warnings.isEmpty && options.parallel == 4)
        let machine = try machine("n1")
        #expect(machine.name == "n1" && machine.driverName == "libvirt")
        #expect(!machine.keepsOnFailure && machine.timeout == .seconds(900))
        #expect(machine.memoryMiB == 1024 && machine.cpus == 1 && machine.diskMB == 20000)
        #expect(machine.network == nil && machine.cidr == nil && machine.image == nil && machine.address == nil)
        #expect(machine.sshUser == "docker")
        #expect(machine.engine.installURL == "https://get.docker.com")
    }

    @Test func `flags can stand among several names`() throws {
        let options = try options("-d virtualbox n1 --virtualbox-memory 512 n2 --parallel 2 --keep-on-failure --timeout 30")
        #expect(options.requests.map(\.name) == ["n1", "n2"] && options.parallel == 2)
        for machine in options.requests {
            #expect(machine.driverName == "virtualbox" && machine.memoryMiB == 512)
            #expect(machine.keepsOnFailure && machine.timeout == .seconds(30))
        }
    }

    @Test(arguments: [
        ("-d libvirt --libvirt-memory 2048 --libvirt-cpu-count 2 --libvirt-disk-size 30000 n"),
        ("--memory 2048 --cpus 2 --disk-size 30000 n"),
        ("-d virtualbox --virtualbox-memory 2048 --virtualbox-cpu-count 2 --virtualbox-disk-size 30000 n"),
        ("--virtualbox-memory 2048 --virtualbox-cpu-count 2 --virtualbox-disk-size 30000 n"),
        ("-d kvm --kvm-memory 2048 --kvm-cpu-count 2 --kvm-disk-size=30000 n"),
        ("-d qemu --qemu-memory 2048 --qemu-cpu-count 2 --qemu-disk-size 30000 n"),
        ("-d kvm2 --memory 2048 --cpus 2 --disk-size 30000 n"),
        ("-d hyperv --hyperv-memory 2048 --hyperv-cpu-count 2 --hyperv-disk-size 30000 n"),
    ])
    func `the size flags of every driver reach the machine`(line: String) throws {
        let machine = try machine(line)
        #expect(machine.memoryMiB == 2048 && machine.cpus == 2 && machine.diskMB == 30000)
    }

    @Test(arguments: ["libvirt", "kvm", "kvm2", "qemu", "virtualbox", "generic", "none"])
    func `the given driver name is kept`(name: String) throws {
        let needed = ["generic": "--generic-ip-address 10.1.1.1", "none": "--url tcp://10.1.1.1:2376"][name] ?? ""
        #expect(try machine("n -d \(name) \(needed)").driverName == name)
        #expect(try machine("n \(needed)", environment: ["HOME": "/h", "MACHINE_DRIVER": name]).driverName == name)
    }

    @Test func `the command line overrides the driver's variables`() throws {
        let variables = [
            "HOME": "/h", "VIRTUALBOX_MEMORY_SIZE": "3000", "VIRTUALBOX_CPU_COUNT": "3", "VIRTUALBOX_DISK_SIZE": "40000",
        ]
        let machine = try machine("-d virtualbox n", environment: variables)
        #expect(machine.memoryMiB == 3000 && machine.cpus == 3 && machine.diskMB == 40000)
        #expect(try self.machine("n", environment: variables).memoryMiB == 3000)
        #expect(try self.machine("n --memory 512", environment: variables).memoryMiB == 512)
        #expect(try self.machine("-d kvm n", environment: variables).memoryMiB == 1024)
    }

    @Test func `new machines have swarmd unless the engine is chosen`() throws {
        let variable = ["HOME": "/h", "MACHINE_ORCHESTRATOR": "engine"]
        #expect(try machine("n").orchestrator == .swarmd)
        #expect(try machine("n --orchestrator engine").orchestrator == .engine)
        #expect(try machine("-d virtualbox n", environment: variable).orchestrator == .engine)
        #expect(try machine("--orchestrator swarmd n", environment: variable).orchestrator == .swarmd)
        // An existing host has an orchestrator already, so the variable is ignored.
        #expect(try machine("-d none --url tcp://10.1.1.1:2376 n", environment: variable).driverName == "none")
    }

    @Test func `-1 CPUs means all of the host's, at most 32`() throws {
        #expect(try machine("n --virtualbox-cpu-count -1").cpus == 6)
        #expect(ResourceLimits.resolveCPUs(-1, hostCPUs: 64) == 32)
    }

    @Test(arguments: [
        ("n --memory -5", "memory -5 MiB is not between 256 and 4194304 MiB"),
        ("n --memory 0", "memory 0 MiB is not between 256 and 4194304 MiB"),
        ("n -d virtualbox --virtualbox-memory 99999999999", "memory 99999999999 MiB is not between 256 and 4194304 MiB"),
        ("n --cpus 0", "number of CPUs 0 is not between 1 and 288"),
        ("n --cpus 5000", "number of CPUs 5000 is not between 1 and 288"),
        ("n --disk-size 1", "disk size 1 MB is not between 1000 and 16777216 MB"),
        ("n --orchestrator k8s", #"--orchestrator must be engine or swarmd, not "k8s""#),
        ("n --orchestrator=", #"--orchestrator must be engine or swarmd, not """#),
        (
            "-d none --url tcp://10.1.1.1:2376 --orchestrator swarmd n",
            "--orchestrator only works with drivers that create virtual machines"
        ),
        ("n --parallel 0", "--parallel 0 is not between 1 and 64"),
        ("n --timeout -1", "--timeout -1 is not between 1 and 86400"),
        (
            "n --virtualbox-hostonly-cidr 192.168.99.0/24",
            "host-only cidr must be specified with a host address, not a network address"
        ),
        ("n --virtualbox-hostonly-cidr foo", "invalid CIDR address: foo"),
        ("n --virtualbox-hostonly-cidr 192.168.99.1", "invalid CIDR address: 192.168.99.1"),
        ("n --libvirt-cidr 192.168.99.300/24", "invalid CIDR address: 192.168.99.300/24"),
        (
            "n --libvirt-cidr 192.168.99.1/31",
            "192.168.99.1/31 cannot be the machines' network: its prefix must be between /16 and /28"
        ),
        (
            "n --libvirt-cidr 192.168.99.255/24",
            "192.168.99.255/24 cannot be the machines' network: that is its broadcast address"
        ),
        ("n --libvirt-cidr 127.0.0.1/24", "127.0.0.1/24 cannot be the machines' network: that is no address for a host"),
        ("n --ip 1.2.3", #""1.2.3" is not a valid IPv4 host address"#),
        ("n --ip 10.0.0.5 --libvirt-cidr 192.168.77.1/24", "10.0.0.5 is not an assignable address in 192.168.77.0/24"),
        ("a b --ip 192.168.99.5", "--ip requires a single machine name, not 2"),
        ("n -d none", "--url option is required when no driver is selected"),
        ("n -d none --url a\nb", #""a\nb" contains a control character"#),
        ("n -d generic", "generic driver requires the --generic-ip-address option"),
        ("n -d generic --generic-ip-address 10.1.1.1 --generic-ssh-port 0", "port 0 is not between 1 and 65535"),
        ("n --kvm-ssh-user a@b", #""a@b" is not a valid user name"#),
        ("n --engine-label a=b\nc", #""a=b\nc" contains a control character"#),
    ])
    func `invalid values are rejected in one line`(line: String, problem: String) throws {
        #expect {
            try options(line)
        } throws: {
            $0 as? UsageError == UsageError(message: "Error setting machine configuration from flags provided: \(problem)")
        }
    }

    @Test(arguments: ["libvirt", "kvm", "kvm2", "qemu", "virtualbox", "hyperv"])
    func `machines are forked unless --cold is given`(driver: String) throws {
        #expect(try !machine("-d \(driver) n").startsCold)
        #expect(try machine("-d \(driver) n --cold").startsCold)
        #expect(try machine("-d \(driver) --cold n").startsCold)
        #expect(try !machine("-d \(driver) n --cold=false").startsCold)
        #expect(try help("create -d \(driver) --help").contains("   --cold\t"))
    }

    @Test(arguments: ["none --url tcp://127.0.0.1:2376", "generic --generic-ip-address 127.0.0.1"])
    func `existing hosts cannot start cold`(driver: String) throws {
        #expect {
            try options("n --cold -d \(driver)")
        } throws: {
            $0 as? UsageError
                == UsageError(
                    message: "Error setting machine configuration from flags provided: "
                        + "--cold only works with drivers that create virtual machines")
        }
        #expect(try machine("n -d \(driver)").name == "n")
        #expect(try !help("create -d \(driver) --help").contains("--cold"))
    }

    @Test func `subnets accept host and network addresses`() throws {
        #expect(try machine("n --virtualbox-hostonly-cidr 192.168.77.5/24").cidr?.description == "192.168.77.5/24")
        #expect(try machine("n --libvirt-cidr 10.9.0.0/16").cidr?.description == "10.9.0.1/16")
        #expect(try machine("n --libvirt-cidr 10.9.3.4/16").cidr?.block.description == "10.9.0.0/16")
        #expect(try machine("n --ip 192.168.77.20 --libvirt-cidr 192.168.77.0/24").address == "192.168.77.20")
        #expect(try machine("n -d virtualbox").cidr == nil)
    }

    @Test func `network, image and user are passed on`() throws {
        let machine = try machine("n --libvirt-network lab --image sha256:ab --kvm-ssh-user bob")
        #expect(machine.network == "lab" && machine.image == "sha256:ab" && machine.sshUser == "bob")
        #expect(try self.machine("n -d kvm --kvm-network other").network == "other")
        #expect(try self.machine("n -d kvm --kvm-network default").network == nil)
        #expect(try self.machine("n --libvirt-network default").network == "default")
    }

    @Test func `each given flag without effect causes a warning`() throws {
        let options = try options(
            "n -d virtualbox --virtualbox-ui-type gui --virtualbox-no-vtx-check --virtualbox-boot2docker-url http://x --hyperv-virtual-switch s"
        )
        #expect(options.warnings.count == 4)
        #expect(
            options.warnings.contains("--virtualbox-ui-type has no effect: machines have no screen; see the `console` command."))
        #expect(options.warnings.contains { $0.hasPrefix("--hyperv-virtual-switch has no effect") })
    }

    @Test(arguments: [
        "virtualbox-boot2docker-url=x", "virtualbox-import-boot2docker-vm=x", "virtualbox-host-dns-resolver",
        "virtualbox-nat-nictype=x",
        "virtualbox-hostonly-nictype=x", "virtualbox-hostonly-nicpromisc=x", "virtualbox-ui-type=x",
        "virtualbox-hostonly-no-dhcp",
        "virtualbox-no-dns-proxy", "virtualbox-no-vtx-check", "virtualbox-share-folder=a:b",
        "kvm-boot2docker-url=x", "kvm-cache-mode=x", "kvm-io-mode=x", "qemu-program=x", "qemu-display", "qemu-nographic",
        "qemu-display-type=x", "qemu-virtio-drives", "qemu-network=tap", "qemu-network-interface=x", "qemu-network-address=x",
        "qemu-network-bridge=x", "qemu-boot2docker-url=x", "qemu-cache-mode=x", "qemu-io-mode=x", "qemu-localports=1-2",
        "qemu-userdata=x",
    ])
    func `the other flags of the old drivers are accepted`(flag: String) throws {
        let prefix = flag.split(separator: "-").first.map(String.init) ?? ""
        #expect(try options("n -d \(prefix) --\(flag)").warnings.count == 1)
    }

    @Test func `the drivers generic and none use an existing engine`() throws {
        #expect(try machine("n -d none --url tcp://10.1.1.1:2376").url == "tcp://10.1.1.1:2376")
        let host = try machine("n -d generic --generic-ip-address 10.1.1.1")
        #expect(host.host == "10.1.1.1" && host.enginePort == 2376)
        #expect(host.sshUser == "root" && host.sshKey == "" && host.sshPort == 22)
        let other = try machine(
            "n -d generic",
            environment: [
                "HOME": "/h", "GENERIC_IP_ADDRESS": "h", "GENERIC_ENGINE_PORT": "1", "GENERIC_SSH_USER": "u",
                "GENERIC_SSH_KEY": "k", "GENERIC_SSH_PORT": "2",
            ])
        #expect(other.host == "h" && other.enginePort == 1)
        #expect(other.sshUser == "u" && other.sshKey == "k" && other.sshPort == 2)
    }

    /// Scripts are tested with such machines.
    @Test func `the driver none accepts any text as URL`() throws {
        let options = try options("n -d none --url url1")
        #expect(options.requests.map(\.url) == ["url1"])
        #expect(options.warnings == [#""url1" is not a Docker engine URL such as tcp://192.168.99.100:2376."#])
        #expect(try self.options("n -d none --url tcp://h:1").warnings.isEmpty)
    }

    @Test func `engine flags configure the engine`() throws {
        let options = try options(
            "n --engine-opt a=b --engine-opt c=d --engine-label x=y --engine-insecure-registry r:5000 --engine-registry-mirror http://m --engine-env K=V --engine-storage-driver aufs --tls-san s --engine-install-url u"
        )
        let machine = try #require(options.requests.first)
        let engine = machine.engine
        #expect(engine.arbitraryFlags == ["a=b", "c=d"] && engine.labels == ["x=y"] && engine.environment == ["K=V"])
        #expect(engine.insecureRegistries == ["r:5000"] && engine.registryMirrors == ["http://m"])
        #expect(engine.storageDriver == "overlay2" && options.warnings.count == 2)
        #expect(machine.serverNames == ["s"] && engine.installURL == "u")
        let mirrors = ["HOME": "/h", "ENGINE_REGISTRY_MIRROR": "a,b"]
        #expect(try self.machine("n", environment: mirrors).engine.registryMirrors == ["a", "b"])
    }

    @Test(arguments: ["-d bogus n", "n --driver=bogus --bogus-token x", "--bogus-size 3 -d bogus n", "-driver bogus"])
    func `an unknown driver is reported first`(line: String) {
        #expect {
            try options(line)
        } throws: {
            $0 as? UsageError
                == UsageError(
                    message:
                        #"Driver "bogus" not found. Do you have the plugin binary "docker-machine-driver-bogus" accessible in your PATH?"#
                )
        }
    }

    @Test func `an invalid variable is reported without the help`() {
        #expect {
            try options("n", environment: ["HOME": "/h", "VIRTUALBOX_MEMORY_SIZE": "much"])
        } throws: {
            $0 as? UsageError
                == UsageError(
                    message:
                        #"Error parsing integer value from VIRTUALBOX_MEMORY_SIZE: strconv.ParseInt: parsing "much": invalid syntax"#
                )
        }
    }

    @Test func `a missing name prints the help`() {
        #expect {
            try options("-d kvm")
        } throws: {
            guard let error = $0 as? UsageError else { return false }
            return error.message == "Error: No machine name specified"
                && error.output.hasPrefix("Usage: docker-machine create [OPTIONS] name...")
        }
    }

    @Test(arguments: ["_x", "-", "a_b", "a/b", "..", "é", "a$b", ".a"])
    func `invalid host names are rejected`(name: String) {
        #expect {
            try options("-- \(name)")
        } throws: {
            $0 as? UsageError
                == UsageError(
                    message: "Error creating machine: Invalid hostname specified. Allowed hostname chars are: 0-9a-zA-Z . -")
        }
    }

    @Test func `machine names follow the rules for host names`() throws {
        #expect(MachineName.problem(with: "1.Node-x.lan") == nil)
        #expect(MachineName.problem(with: String(repeating: "a", count: 63)) == nil)
        #expect(MachineName.problem(with: String(repeating: "a", count: 64)) != nil)
        #expect(MachineName.problem(with: "a..b") != nil && MachineName.problem(with: "a.") != nil)
        #expect(MachineName.problem(with: "a\n") != nil && MachineName.problem(with: "") != nil)
        #expect { try options("a b a") } throws: { "\($0)" == #"Error creating machine: "a" is listed twice"# }
    }

    @Test func `classic Swarm flags are read`() throws {
        let swarm = try machine(
            "n --swarm --swarm-master --swarm-discovery consul://10.0.0.5:8500 --swarm-strategy binpack --swarm-opt cors "
                + "--swarm-join-opt ttl=20s"
        ).swarm
        #expect(swarm.isSwarm && swarm.isMaster && swarm.isAgent && swarm.discovery == "consul://10.0.0.5:8500")
        #expect(swarm.strategy == "binpack" && swarm.arbitraryFlags == ["cors"] && swarm.arbitraryJoinFlags == ["ttl=20s"])
        #expect(try machine("n --swarm=false").swarm == SwarmOptions())
    }

    @Test(arguments: [
        ("--swarm --swarm-discovery foo", "Error parsing swarm discovery: Swarm Discovery URL was in the wrong format: foo"),
        ("--swarm", "--swarm needs --swarm-discovery"), ("--swarm-master --swarm-discovery token://1", "token://"),
    ])
    func `a classic Swarm needs a discovery service`(flags: String, error: String) {
        #expect { try options("n \(flags)") } throws: { "\($0)".contains(error) }
    }

    @Test func `obsolete engine options are ignored with a warning`() throws {
        let options = try options(
            "n --engine-opt cluster-store=consul://c:8500 --engine-opt cluster-advertise=eth1:2376 --engine-opt debug=true")
        #expect(options.requests.first?.engine.arbitraryFlags == ["debug=true"])
        #expect(options.warnings.count == 2 && options.warnings.allSatisfy { $0.contains("cluster-") })
    }

    @Test func `unknown driver flags are rejected`() {
        #expect { try options("n --virtualbox-colour red") } throws: {
            "\($0)" == "flag provided but not defined: -virtualbox-colour"
        }
        #expect { try options("n -d none --url x --memory 3") } throws: { "\($0)" == "flag provided but not defined: -memory" }
    }
}
