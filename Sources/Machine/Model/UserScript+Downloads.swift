/// Decides whether the result of a script may be cached.
///
/// No cache key covers a download, so a script qualifies only if all its commands are known to fetch nothing but distribution packages.
/// A script that is wrongly rejected only costs time.
extension UserScript {
    /// The first part of the script that may fetch something other than distribution packages; nil if there is none.
    var possibleDownload: String? {
        if text.hasPrefix("#!"), text.prefixMatch(of: #/#! ?(/usr)?/bin/(env )?(ba)?sh\b/#) == nil {
            return String(text.prefix { !$0.isNewline })
        }
        // The machine's shell expands the arguments.
        guard let commands = ShellCommands("\(text)\nset -- \(arguments)") else { return title }
        if let command = commands.all.first(where: { !Self.isOffline($0) }) { return command.joined(separator: " ") }
        return commands.documents.flatMap { $0.split(separator: "\n") }.first { $0.contains("://") }.map(String.init)
    }

    /// Words that precede a program, or end a compound command.
    private static let keywords: Set = [
        "if", "then", "elif", "else", "fi", "while", "until", "do", "done", "!", "{", "}", "sudo",
    ]

    /// Programs, or programs with their first arguments, that neither open connections nor run other programs.
    private static let offlinePrograms = """
        apt, apt-get, apt-cache, apt-mark, dpkg, dpkg-query, debconf-set-selections, dnf, yum, \
        :, [, [[, cd, command -v, exit, export, false, for, read, set, shift, test, true, umask, unset, \
        basename, cat, chgrp, chmod, chown, cp, cut, dirname, echo, grep, gunzip, gzip, head, install, ln, ls, mkdir, mktemp, \
        mv, printf, rm, rmdir, sed, seq, sleep, sync, tail, tar, tee, touch, tr, truncate, unzip, wc, which, gpg --dearmor, \
        adduser, chpasswd, groupadd, useradd, usermod, ssh-keygen, update-alternatives, update-ca-certificates, \
        date, hostname, id, lsb_release, nproc, uname, whoami, hostnamectl, locale-gen, localectl, timedatectl, \
        fallocate, mkfs.ext4, mkfs.xfs, mkswap, modprobe, swapoff, swapon, sysctl, iptables, nft, \
        systemctl daemon-reload, systemctl disable, systemctl enable, systemctl mask, systemctl stop, systemctl restart docker, \
        docker load, docker tag, docker network create, docker swarm init, docker volume create
        """.split(separator: ", ").map { $0.split(separator: " ").map(String.init) }

    private static func isOffline(_ words: [String]) -> Bool {
        // A URL may also add a vendor's repository, whose packages are not the distribution's.
        let address = #/://|/dev/(tcp|udp|\$)/#
        let redefinesPrograms = #/^(PATH|BASH_ENV|ENV|LD_\w+)\+?=/#
        guard !words.contains(where: { $0.contains(address) || $0.contains(redefinesPrograms) }) else { return false }
        let command = Array(words.drop { keywords.contains($0) || $0.contains(#/^\w+=/#) })
        guard let program = command.first else { return true }
        guard offlinePrograms.contains(where: { command.starts(with: $0) }) else { return false }
        return !command.dropFirst().contains { escapes(program, through: $0) }
    }

    /// Returns true for an argument with which an offline program may run another one, or read from another host.
    private static func escapes(_ program: String, through argument: String) -> Bool {
        switch program {
        case "apt", "apt-get", "dpkg": argument.lowercased().contains("invoke")
        case "dnf", "yum": argument.contains("$") || argument == "copr"
        case "gpg": argument.contains(#/^--(recv|fetch|keyserver)/#)
        case "install": argument.hasPrefix("--strip-program")
        case "sed": argument.contains(#/(^|[;{\n\d$/])\s*[gpiI]*e[gpiI]*($|[\s;}])/#)
        case "systemctl": argument == "--now"
        case "tar": argument.contains(#/:|^-\w*[IF]|^--(to-command|checkpoint|use-compress|rsh|info-script|new-volume)/#)
        default: false
        }
    }
}

extension UserData {
    /// Modules of cloud-init that only install distribution packages, or write what the user data contain.
    private static let offlineModules: Set<Substring> = [
        "chpasswd", "disable_root", "disk_setup", "final_message", "fqdn", "fs_setup", "groups", "growpart", "hostname",
        "keyboard",
        "locale", "manage_etc_hosts", "package_update", "package_upgrade", "packages", "password", "ssh_authorized_keys",
        "ssh_pwauth", "swap", "timezone", "users", "write_files",
    ]

    /// The first part of the user data that may fetch something other than distribution packages; nil if there is none.
    var possibleDownload: String? {
        guard let text = try? String(validating: content(), as: UTF8.self) else { return "compressed user data" }
        if text.hasPrefix("#!") { return UserScript(text).possibleDownload }
        let lines = text.split(separator: "\n")
        guard lines.first == "#cloud-config" else { return lines.first.map(String.init) }
        // Modules are recognized by the lack of indentation.
        if let first = lines.first(where: { $0.prefixMatch(of: #/\s*(#|$)/#) == nil }), first.first?.isLetter != true {
            return String(first)
        }
        let download = lines.first { line in
            if line.contains(#/://|ssh_import_id|\bsnap\b|/var/lib/cloud//#) { return true }
            let startsModule = line.prefixMatch(of: #/[\s#-]/#) == nil
            return startsModule && !Self.offlineModules.contains(line.prefix { $0 != ":" })
        }
        return download.map(String.init)
    }
}

extension CreateRequest {
    /// The first part of the provisioning that may fetch something other than distribution packages, shortened for messages; nil if
    /// there is none.
    package var possibleDownload: String? {
        let part = userData?.possibleDownload ?? customization.scripts.lazy.compactMap(\.possibleDownload).first
        guard let words = part?.split(whereSeparator: \.isWhitespace) else { return nil }
        // Options, assignments and URLs may contain a password.
        let shown = words.filter { !$0.contains(#/[=@]/#) }.prefix { !$0.hasPrefix("-") }.prefix(2)
        return shown.isEmpty ? "a command" : String(shown.joined(separator: " ").prefix(60)).printable
    }
}
