import FoundationEssentials
import SwarmSecurity

/// Decides when a certificate is renewed. Waits are short, because the clock may be changed at any time.
struct RenewalSchedule: Sendable {
    /// The longest wait before the clock is read again.
    static let step: Duration = .seconds(60)

    private let life: CertificateValidity
    private let date: Date

    /// Picks a random time within the renewal period of the certificate's life.
    init(_ life: CertificateValidity, using random: inout some RandomNumberGenerator) {
        self.life = life
        date = life.renewalDate(using: &random)
    }

    /// Returns the time to wait before the next check; nil if the certificate should be renewed now. That is also the case if it
    /// is not valid yet, because it was issued while the clock was wrong.
    func wait(at now: Date) -> Duration? {
        guard now < date, now >= life.notBefore else { return nil }
        return min(.seconds(date.timeIntervalSince(now)), Self.step)
    }
}
