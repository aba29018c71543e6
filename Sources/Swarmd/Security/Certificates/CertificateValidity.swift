import FoundationEssentials

/// The validity period of a certificate.
public struct CertificateValidity: Sendable, Hashable {
    /// A day before the certificate was issued.
    public var notBefore: Date
    public var notAfter: Date

    /// Returns true if the certificate is valid at `now`.
    public func contains(_ now: Date) -> Bool { notBefore <= now && now <= notAfter }

    /// Returns a random time between 50 and 80 % of the validity period, so that nodes which joined together do not all renew
    /// their certificates at once.
    ///
    /// The day by which certificates are backdated does not count.
    public func renewalDate(using random: inout some RandomNumberGenerator) -> Date {
        let issued = min(notBefore.addingTimeInterval(CertificateSigner.backdate), notAfter)
        let lifetime = notAfter.timeIntervalSince(issued)
        return issued.addingTimeInterval(lifetime * Double.random(in: 0.5...0.8, using: &random))
    }
}
