import Foundation
import Libvirt
import TestRequirements
import Testing

@testable import LibvirtTests

@Suite(.needsLibvirt)
struct DomainTests {
    @Test func `the state follows start, pause, resume and stop`() throws {
        try LibvirtEnvironment.withDomain(xml: { LibvirtEnvironment.domainXML(named: $0) }) { domain in
            #expect(try domain.state().state == .shutOff)
            try domain.start(paused: true)
            #expect(try domain.state().state == .paused)
            try domain.resume()
            #expect(try domain.state().state == .running)
            #expect(try domain.id != nil)
            let error = libvirtError { try domain.start() }
            #expect(error?.code == .operationInvalid)
            #expect(error?.operation == "start domain \(domain.name)")
            try domain.destroy()
            #expect(try domain.state().state == .shutOff)
            #expect(try domain.id == nil)
        }
    }

    @Test func `domains start quickly, without probing QEMU again`() throws {
        try LibvirtEnvironment.withDomain(xml: { LibvirtEnvironment.domainXML(named: $0) }) { domain in
            try domain.start()
            try domain.destroy()
            let took = try ContinuousClock().measure { try domain.start() }
            #expect(took < .seconds(10))
        }
    }

    @Test func `a removed domain is reported as unknown`() throws {
        let connection = try Connection()
        let domain = try connection.defineDomain(xml: LibvirtEnvironment.domainXML(named: LibvirtEnvironment.uniqueName("d")))
        try domain.undefine()
        #expect(try connection.domain(named: domain.name) == nil)
        #expect(libvirtError { try domain.start() }?.code == .noDomain)
    }

    @Test func `domain names are unique`() throws {
        try LibvirtEnvironment.withDomain(xml: { LibvirtEnvironment.domainXML(named: $0) }) { domain in
            // The same XML again would redefine the domain, so add another UUID.
            let other = LibvirtEnvironment.domainXML(named: domain.name).replacingOccurrences(
                of: "<memory", with: "<uuid>\(UUID())</uuid><memory")
            let error = libvirtError { _ = try Connection().defineDomain(xml: other) }
            #expect(error?.code == .operationFailed)
            #expect(error?.message.contains("already exists with uuid \(domain.uuid)") == true)
        }
    }

    @Test func `a domain continues from its saved memory`() throws {
        try LibvirtEnvironment.withDomain(xml: { LibvirtEnvironment.domainXML(named: $0) }) { domain in
            try domain.start()
            try domain.managedSave()
            #expect(try domain.state().state == .shutOff)
            #expect(try domain.hasManagedSave)
            try domain.start()
            #expect(try !domain.hasManagedSave)
            #expect(try domain.state().state == .running)
        }
    }

    @Test func `QEMU answers monitor commands and receives files`() throws {
        try LibvirtEnvironment.withDomain(xml: { LibvirtEnvironment.domainXML(named: $0) }) { domain in
            try domain.start()
            #expect(try domain.monitorCommand(#"{"execute":"query-status"}"#).contains(#""status":"running""#))
            #expect(try domain.monitorCommand(#"{"execute":"nonesuch"}"#).contains("CommandNotFound"))
            let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: "/etc/hosts"))
            let getfd = #"{"execute":"getfd","arguments":{"fdname":"hosts"}}"#
            #expect(try domain.monitorCommand(getfd, files: [file.fileDescriptor]).contains(#""return":{}"#))
            #expect(try domain.monitorCommand(getfd).contains("No file descriptor supplied"))
        }
    }

    @Test func `a network card can be added to a running domain`() throws {
        try LibvirtEnvironment.withNetwork(subnet: 121) { network in
            try LibvirtEnvironment.withDomain(xml: { LibvirtEnvironment.domainXML(named: $0) }) { domain in
                try domain.start()
                let card = """
                    <interface type='network'><mac address='52:54:00:00:00:21'/><source network='\(network.name)'/>\
                    <model type='virtio'/></interface>
                    """
                try domain.attachDevice(xml: card, live: true, config: false)
                #expect(try domain.xml().contains("52:54:00:00:00:21"))
                #expect(try !domain.xml(inactive: true).contains("52:54:00:00:00:21"))
                try domain.attachDevice(xml: card, live: false, config: true)
                #expect(try domain.xml(inactive: true).contains("52:54:00:00:00:21"))
                try domain.detachDevice(xml: card, live: false, config: true)
                #expect(try !domain.xml(inactive: true).contains("52:54:00:00:00:21"))
            }
        }
    }

    @Test func `removing a missing device is an error`() throws {
        try LibvirtEnvironment.withDomain(xml: { LibvirtEnvironment.domainXML(named: $0) }) { domain in
            let card = "<interface type='user'><mac address='52:54:00:00:00:99'/></interface>"
            #expect(libvirtError { try domain.detachDevice(xml: card, live: false, config: true) }?.code == .deviceMissing)
        }
    }
}
