import ArgumentParser

/// A duration on the command line: `90s`, `5m`.
struct TimeArgument: ExpressibleByArgument {
    let duration: Duration

    init?(argument: String) {
        guard let duration = Duration(lab: argument), duration > .zero else { return nil }
        self.duration = duration
    }
}
