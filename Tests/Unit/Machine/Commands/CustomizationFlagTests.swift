import MachineModel
import Testing

@testable import MachineCommands

@Suite struct CustomizationFlagTests {
    private func options(_ line: String, environment: [String: String] = home) throws -> CreateOptions {
        try CreateOptions(try command("create \(line) n1", environment: environment), hostCPUs: 2)
    }

    @Test func `flags become a request`() throws {
        let line =
            "--engine-version v28.5 --extra-disk 10GB --extra-disk 512 --extra-network 10.1.0.5/16,MTU=1400 --provision-package Git,jq"
        let request = try options(line).requests[0]
        #expect(request.customization.engine?.description == "v28.5" && request.customization.packages == ["Git", "jq"])
        #expect(request.disksMB == [10240, 512])
        #expect(request.cards == [try NetworkCard(subnet: "10.1.0.0/16", mtu: 1400, address: "10.1.0.5")])
    }

    @Test(arguments: [
        ("--share /nowhere/a:/srv/a/", ["/nowhere/a:/srv/a"]), ("--share /nowhere/a", ["/nowhere/a:/nowhere/a"]),
        ("-d virtualbox --virtualbox-share-folder /usr:hosthome", ["/usr:/hosthome"]),
        ("-d virtualbox --virtualbox-share-folder /usr:b --virtualbox-no-share", []), ("", []),
    ])
    func `folders are shared only on request`(_ line: String, _ folders: [String]) throws {
        #expect(try options(line).requests[0].folders.map(\.description) == folders)
    }

    @Test(arguments: [
        ("--engine-version 2", "knows Docker 20.10.24"), ("--engine-version 28.1", "but not 28.1"),
        ("--engine-version latest", "but not latest"), ("--engine-version https://example.org/docker.tgz", "#sha256=DIGEST"),
        ("--extra-disk large", "such as 10G"), ("--extra-disk 0", "between 1M"), ("--extra-network 10.0.0.0/24,mtu=5", "MTU 5"),
        ("--extra-network 10.0.0.0/24,ip=10.0.1.1", "not an assignable address"),
        ("--extra-network 10.0.0.0/24,fast", "of the form"),
        ("--share a:/", "HOST:GUEST"), ("--share a:/b:z", "more than the two parts"), ("--share a:/b/../etc", "HOST:GUEST"),
        ("--provision-package=-y", "not the name of a package"), ("--provision-script /nowhere", "path of a text file"),
    ])
    func `wrong values are refused`(_ line: String, _ message: String) {
        let error = #expect(throws: UsageError.self) { try options(line) }
        #expect(error?.message.contains(message) == true, "\(error?.message ?? "")")
    }

    @Test(arguments: [
        ("--engine-install-url https://example.org/19.03.sh", "--engine-install-url"),
        ("--light --disk-size 30000", "--libvirt-disk-size"),
        ("--light --cold", "--cold"), ("-d generic --generic-ip-address a --light", "--light"),
        ("-d none --url tcp://a:1 --engine-label a=b", "--engine-label"),
    ])
    func `a flag without effect is named`(_ line: String, _ flag: String) throws {
        #expect(try options(line).warnings.map { $0.split(separator: ":")[0] } == ["\(flag) has no effect"])
    }

    @Test func `an existing host cannot be customized, but ignores the variable`() throws {
        let host = "-d generic --generic-ip-address a"
        #expect(throws: MachineError.self) { try options("\(host) --engine-version 28").requests[0].check() }
        try options(host, environment: home.merging(["MACHINE_ENGINE_VERSION": "28"]) { $1 }).requests[0].check()
    }
}
