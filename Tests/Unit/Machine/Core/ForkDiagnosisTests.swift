import Testing

@testable import MachineCore
@testable import MachineModel

/// The findings of `doctor` about forks.
@Suite struct ForkDiagnosisTests {
    private func finding(
        uri: String = "qemu:///system", newest: ForkDiagnosis.Made? = nil, mayShareMemory: Bool = true,
        confinement: [ForkDiagnosis.Confinement] = []
    ) -> Finding {
        ForkDiagnosis(uri: uri, newest: newest, mayShareMemory: mayShareMemory, confinement: confinement, pool: "/pool").finding
    }

    @Test func `machines on another host are booted`() {
        let finding = finding(uri: "qemu+ssh://there/system", confinement: [.appArmor])
        #expect(finding.verdict == .warning)
        #expect(finding.text.contains("booted") && finding.text.contains("qemu+ssh://there/system"))
        #expect(finding.remedy == nil)
    }

    @Test func `shared memory is a good result`() {
        // Successful sharing matters more than an active security driver.
        let finding = finding(newest: .init(digest: "0123456789ab", sharesMemory: true), confinement: [.appArmor])
        #expect(finding.verdict == .good)
        #expect(finding.text == "share the memory of template 0123456789ab")
    }

    @Test func `without security drivers there is no warning`() {
        #expect(finding().verdict == .good)
        #expect(finding().remedy == nil)
    }

    @Test(arguments: ForkDiagnosis.Confinement.allCases)
    func `an active security driver is a warning`(_ driver: ForkDiagnosis.Confinement) {
        let finding = finding(confinement: [driver])
        #expect(finding.verdict == .warning)
        #expect(finding.text.contains(driver.name))
        #expect(finding.remedy?.contains("/pool") == true)
    }

    @Test func `copied memory is a warning with a remedy`() {
        let finding = finding(newest: .init(digest: "0123456789ab", sharesMemory: false), confinement: [.appArmor])
        #expect(finding.verdict == .warning)
        #expect(finding.text.contains("AppArmor"))
        #expect(finding.remedy?.contains("/etc/apparmor.d/local/abstractions/libvirt-qemu") == true)
        #expect(finding.remedy?.hasSuffix("image rm 0123456789ab") == true)
    }

    @Test func `copied memory is fine if the user asked for it`() {
        let finding = finding(newest: .init(digest: "0123456789ab", sharesMemory: false), mayShareMemory: false)
        #expect(finding.verdict == .good)
        #expect(finding.remedy == nil)
    }

    @Test(arguments: [
        ("<secmodel><model>none</model></secmodel>", []),
        ("<secmodel>\n<model>dac</model>\n<baselabel type='kvm'>+64055:+64055</baselabel></secmodel>", []),
        (
            "<secmodel>\n  <model>apparmor</model>\n  <doi>0</doi>\n</secmodel>\n<secmodel>\n<model>dac</model></secmodel>",
            [ForkDiagnosis.Confinement.appArmor]
        ),
        ("<cpu><model>selinux</model></cpu><secmodel><model>selinux</model><doi>0</doi></secmodel>", [.seLinux]),
        ("<cpu><model>apparmor</model></cpu>", []),
    ])
    func `security drivers are read from the capabilities`(_ xml: String, _ expected: [ForkDiagnosis.Confinement]) {
        #expect(ForkDiagnosis.confinement(inCapabilities: "<capabilities><host>\(xml)</host></capabilities>") == expected)
    }
}
