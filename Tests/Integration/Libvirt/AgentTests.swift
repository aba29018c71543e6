import Libvirt
import TestRequirements
import Testing

@testable import LibvirtTests

@Suite(.needsLibvirt)
struct AgentTests {
    let ping = #"{"execute":"guest-ping"}"#

    @Test func `a missing agent is detected immediately`() throws {
        try LibvirtEnvironment.withDomain(xml: { LibvirtEnvironment.domainXML(named: $0) }) { domain in
            try domain.start()
            let took = ContinuousClock().measure {
                #expect(libvirtError { _ = try domain.agentCommand(ping, timeout: 30) }?.code == .agentUnresponsive)
            }
            #expect(took < .seconds(5))
        }
    }

    @Test func `an inactive domain has no agent`() throws {
        try LibvirtEnvironment.withDomain(xml: { LibvirtEnvironment.domainXML(named: $0) }) { domain in
            #expect(libvirtError { _ = try domain.agentCommand(ping, timeout: 1) }?.code == .operationInvalid)
        }
    }

    @Test func `a domain without an agent channel is an error`() throws {
        try LibvirtEnvironment.withDomain(xml: { LibvirtEnvironment.domainXML(named: $0, agentChannel: false) }) { domain in
            try domain.start()
            #expect(libvirtError { _ = try domain.agentCommand(ping, timeout: 1) }?.code == .argumentUnsupported)
        }
    }
}
