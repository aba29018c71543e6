/// Compares two secrets in a time that depends only on their length, so that an attacker cannot derive the number of matching
/// bytes from the response time.
func equalInConstantTime(_ left: [UInt8], _ right: [UInt8]) -> Bool {
    guard left.count == right.count else { return false }
    var difference: UInt8 = 0
    for (a, b) in zip(left, right) { difference |= a ^ b }
    return difference == 0
}
