import FoundationEssentials
import SwarmSecurity

extension CertificateValidity {
    /// Explains why a certificate is invalid by this node's clock, which is the most likely culprit.
    ///
    /// - Parameter certificate: the text's subject, such as `the certificate of this node`.
    /// - Returns: nil if the certificate is valid.
    func problem(of certificate: String, at now: Date) -> String? {
        if contains(now) { return nil }
        let clock = "the clock of this node says \(now.ISO8601Format())"
        return now < notBefore
            ? "\(certificate) is valid from \(notBefore.ISO8601Format()) on, and \(clock): set the clock"
            : "\(certificate) was valid until \(notAfter.ISO8601Format()), and \(clock): set the clock if it is wrong"
    }
}
