import LabFile
import Processes

/// The commands of trials.
extension ServiceOutline {
    var updateCommand: String { "docker service update --detach --no-resolve-image --force \(ShellWord.quote(fullName))" }
    var rollbackCommand: String { "docker service rollback --detach \(ShellWord.quote(fullName))" }

    /// Only a probe shows that a release runs without answering. Other services get one that cannot start.
    func breakCommand(isProbed: Bool) -> String {
        let options = skippedCheckTime > .zero ? ["--health-start-period", "1ms", "--health-interval", "1s"] : []
        return ShellScript(PackageResources.break_release_sh).text(with: [fullName, isProbed ? "mute" : "missing"] + options)
    }

    /// The time by which the health check of a broken release fails sooner in its trial than in production.
    var skippedCheckTime: Duration {
        guard has("healthcheck"), self["healthcheck.disable"] != "true" else { return .zero }
        let interval = time("healthcheck.interval") ?? .seconds(30)
        let checks = (interval - .seconds(1)) * min(number("healthcheck.retries") ?? 3, 1000)
        return max(.zero, (time("healthcheck.start_period") ?? .zero) + checks)
    }

    /// The number of times that a task is killed. More than five restarts would take too long to use up.
    var kills: Int { maxRestarts.flatMap { $0 <= 5 ? $0 + 1 : nil } ?? 1 }
}
