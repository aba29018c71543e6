import Testing

@testable import MachineCore
@testable import MachineModel

struct PackageSourcesTests {
    private func servers(of request: CreateRequest, environment: [String: String] = [:]) -> [String] {
        PackageSources(of: request, environment: environment).servers.map(\.description).sorted()
    }

    @Test func `the engine's settings and the host's variables name mirrors and proxies`() {
        var request = CreateRequest(name: "a")
        request.engine.installURL = "https://files.office/docker.sh"
        request.engine.environment = ["HTTP_PROXY=http://user:secret@proxy.office:3128/", "API=http://api.office"]
        request.engine.insecureRegistries = ["registry.office:5000"]
        let environment = ["MIRROR": "http://10.0.0.1/debian", "https_proxy": "127.0.0.1:3128", "DATABASE": "http://db.office"]
        #expect(servers(of: request, environment: environment) == ["10.0.0.1:80", "files.office:443", "proxy.office:3128"])
    }

    @Test func `user data name mirrors only in the modules for packages`() {
        var request = CreateRequest(name: "a")
        request.userData = .text(
            """
            #cloud-config
            apt:
              proxy: http://proxy.office:3128

              primary: [{arches: [default], uri: "http://mirror.office/debian"}, {uri: http://deb.debian.org/debian}]
            phone_home:
              url: http://inventory.office/register
            yum_repos: {office: {baseurl: https://rpm.office/9}}
            """)
        #expect(servers(of: request) == ["mirror.office:80", "proxy.office:3128", "rpm.office:443"])
    }
}
