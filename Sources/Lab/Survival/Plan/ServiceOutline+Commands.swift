import Processes

/// The commands of trials, which the lab files of findings repeat.
extension ServiceOutline {
    var updateCommand: String { "docker service update --detach --no-resolve-image --force \(ShellWord.quote(fullName))" }
    var rollbackCommand: String { "docker service rollback --detach \(ShellWord.quote(fullName))" }

    /// Only a probe shows that a release runs without answering. Other services get one that cannot start.
    func breakCommand(isProbed: Bool) -> String {
        ShellScript(PackageResources.break_release_sh).text(with: [fullName, isProbed ? "mute" : "missing"])
    }

    /// The number of times that a task is killed. More than five restarts would take too long to use up.
    var kills: Int { maxRestarts.flatMap { $0 <= 5 ? $0 + 1 : nil } ?? 1 }
}
