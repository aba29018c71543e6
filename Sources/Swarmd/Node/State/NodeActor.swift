/// The isolation that all parts of a node share.
///
/// Each part keeps its state private, and still calls the others without a suspension. With an actor for each, the state could change
/// between a check in one part and its use in another.
@globalActor
public actor NodeActor {
    public static let shared = NodeActor()
}
