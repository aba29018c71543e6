/// Something outside of a closed network that one of its machines has tried to reach.
public enum Refusal: Sendable, Hashable {
    /// The host is an IPv4 address, or a name that ``Allowance`` knows.
    case port(host: String, number: Int)
    /// A name that was looked up. Without an address, the machine has never revealed its port.
    case name(String)
}
