import LabFile

/// The texts of a test runner's own report, which `lab` masks for it with the secrets of a lab.
package struct MaskingRequest: Codable, Sendable {
    /// The output of commands and services.
    let captured: [String]
    /// The runner's own words and the source code of tests.
    let own: [String]

    /// Returns the same texts without secrets.
    package func masked(for lab: Workspace) async -> MaskingRequest {
        var secrets = lab.secrets(among: lab.values(at: nil))
        secrets.add(in: await lab.services())
        let distinctive = secrets.distinctive
        return MaskingRequest(captured: captured.map { secrets.masking($0) }, own: own.map { distinctive.masking($0) })
    }
}
