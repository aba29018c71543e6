import LabFile
import Processes

/// The commands of trials, which the lab files of findings repeat.
extension ServiceOutline {
    var updateCommand: String { "docker service update --detach --no-resolve-image --force \(ShellWord.quote(fullName))" }
    var rollbackCommand: String { "docker service rollback --detach \(ShellWord.quote(fullName))" }

    /// Only a probe shows that a release runs without answering. Other services get one that cannot start.
    func breakCommand(isProbed: Bool) -> String {
        let options =
            skippedStartPeriod > .zero ? ["--health-start-period", Self.shortStartPeriod.brief.replacing(" ", with: "")] : []
        return ShellScript(PackageResources.break_release_sh).text(with: [fullName, isProbed ? "mute" : "missing"] + options)
    }

    /// The part of a long `start_period` for which the trial of a broken release does not wait.
    var skippedStartPeriod: Duration {
        time("healthcheck.start_period").flatMap { $0 > .seconds(60) ? $0 - Self.shortStartPeriod : nil } ?? .zero
    }

    private static let shortStartPeriod = Duration.seconds(5)

    /// The number of times that a task is killed. More than five restarts would take too long to use up.
    var kills: Int { maxRestarts.flatMap { $0 <= 5 ? $0 + 1 : nil } ?? 1 }
}
