import MachineModel
import Testing

@testable import MachineCore

struct KernelSupportTests {
    @Test func `the other orchestrator takes the place of one that cannot work`() {
        #expect(KernelSupport(missing: ["ip_vs"]).orchestrator(preferring: .engine) == .swarmd)
        #expect(KernelSupport(missing: ["nft_dup_ipv4"]).orchestrator(preferring: .swarmd) == .engine)
        #expect(KernelSupport.complete.orchestrator(preferring: .swarmd) == .swarmd)
        #expect(KernelSupport(missing: ["nft_nat", "ip_vs"]).obstacle(to: .swarmd)?.contains("lacks nft_nat, which") == true)
    }

    @Test(arguments: [["vxlan"], ["nft_nat", "ip_vs"]]) func `some kernels carry no swarm`(missing: [String]) {
        #expect(!KernelSupport(missing: missing).carriesSwarms)
    }
}
