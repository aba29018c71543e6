/// The image that a machine gets if both Docker Hub and the stand-ins have its name. Images that the user has loaded come before both.
public enum ImageOrder: String, Codable, Sendable, CaseIterable {
    /// Docker Hub's, if it can be had.
    case publicFirst = "public"
    case standInsFirst = "stand-ins"

    /// The registry's port for machines with this order. Other programs rarely use these.
    package var port: Int { self == .publicFirst ? 27315 : 27316 }
}
