enum Transport: Sendable {
    case datagram
    case stream
}
