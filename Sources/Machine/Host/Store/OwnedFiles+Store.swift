import Foundation

extension OwnedFiles {
    /// Finds Swarmlab's files in a store, apart from its machines, its labs that are up, its instances and its image cache.
    package init(in store: MachineStore) {
        self.init()
        let root = StoredFile(store.root.resolvingSymlinksInPath())
        // The machines that stay trust the CA.
        if store.names().isEmpty { addCertificates(in: root) }
        add(in: root["machines"]) { $0.isNamed(#/\.removed-[0-9A-F-]{36}/#) }
        add(in: root["parked"]) { OwnedFolder.parkedMachines($0.url).isOwned }
        add(in: root["loaded"]) { OwnedFolder.loadedImages($0.url).isOwned }
        add(in: root["closed"]) { $0["policy.json"].hasKeys("owner", "allowed", "loginFiles") || Self.isEmptyNetwork($0) }
        add(in: root["networks"]) { $0.isNamed(#/swarmlab(@.+)?\+private-[0-9.]+-\d+/#) }
        add(in: root["trusted-lessons"]) { $0.isNamed(#/[0-9a-f]{64}/#) && $0.text == "" }
        add(in: root["pytest"]) { file in
            file.name == "name" ? file.text?.wholeMatch(of: #/[0-9a-f]{6}/#) != nil : file.isNamed(#/\d+\.lock/#) && file.isLock
        }
        add(in: root["classes"])
        add(in: root["instances"])
        addLabFiles(in: root["labs"])
        addRegistries(in: root["registry"])
        addRemoteKeys(in: root["hosts"])
        addUploads(in: root["uploads"])
        add(in: root) { Self.isStoreFile($0, in: root) }
    }

    /// Returns the names of the labs that are up in a store.
    package static func labs(in store: MachineStore) -> [String] {
        StoredFile(store.root.appending(path: "labs").resolvingSymlinksInPath()).children
            .filter { $0.isNamed(#/[^.]+\.json/#) && $0.hasKeys("name", "file", "source", "machines") }
            .map { String($0.name.dropLast(".json".count)) }
    }

    /// Returns true if a file in `labs/` that is named after a lab has the content that Swarmlab writes there, even if it is damaged.
    package static func isLabFile(_ url: URL) -> Bool {
        let file = StoredFile(url)
        return switch url.pathExtension {
        case "html": isPageAddress(file)
        case "stages": file.isFolder && file.children.allSatisfy { $0.isNamed(#/cache-\w+|\.?lab\.json.*/#) }
        case "faults", "lesson": file.text?.prefixMatch(of: #/[\[{\x00]|$/#) != nil
        default: file.isFile
        }
    }

    private static func isStoreFile(_ file: StoredFile, in root: StoredFile) -> Bool {
        switch file.name {
        case ".certs.lock", ".claim.lock", ".hosts.lock", ".parking.lock", ".instance", "pytest.lock": file.isLock
        case "course.page.html": isPageAddress(file)
        case "finished-lessons.json": file.json is [String]
        case "registry.json":
            (file.json as? [String: Any]).map { Set($0.keys).subtracting(["login", "cacheLimit"]) } == ["upstream"]
        case "hosts.json":
            file.isNewer(than: root[".hosts.lock"]) && file.text?.wholeMatch(of: #/\{\n(  ".+" : ".+",?\n)*\n?\}/#) != nil
        default: false
        }
    }

    private static func isPageAddress(_ file: StoredFile) -> Bool {
        file.text?.contains("<title>lab</title>\n<meta http-equiv=\"refresh\"") == true
    }

    /// Returns true for what remains of a closed network whose policy was removed.
    private static func isEmptyNetwork(_ folder: StoredFile) -> Bool {
        folder.name.hasPrefix(LibvirtNames.baseNetwork) && folder["lock"].isLock
    }

    /// Adds the CA and the client certificate, unless the original docker-machine or the user has created the CA.
    private mutating func addCertificates(in root: StoredFile) {
        let lock = root[".certs.lock"]
        let authority = root["certs"]["ca.pem"]
        // The object identifier of a common name, which Swarmlab's CA lacks.
        let hasCommonName = authority.certificate?.range(of: Data([0x06, 0x03, 0x55, 0x04, 0x03])) != nil
        guard !authority.isFile || authority.isNewer(than: lock) && authority.certificate != nil && !hasCommonName else { return }
        add(in: root["certs"]) { file in
            let isTemporary = file.isNamed(#/\.(ca|ca-key|cert|key)\.pem\.[0-9A-F-]{36}/#)
            let isWritten = file.name == "ca-key.pem" || authority.isFile && file.isNamed(#/(ca|cert|key)\.pem/#)
            return isTemporary || isWritten && file.isNewer(than: lock)
        }
    }

    private mutating func addLabFiles(in labs: StoredFile) {
        add(in: labs["bin"]) { $0.name == "docker-machine" && $0.linkTarget?.hasSuffix("/machine") == true }
        add(in: labs) { file in
            if file.isNamed(#/\..+\.lock/#) { return file.isLock }
            if file.isNamed(#/\..+\.reserve/#) { return file.text?.utf8.allSatisfy { $0 == 0 } == true }
            return file.isNamed(#/.+\.page\.html/#) && Self.isPageAddress(file)
        }
    }

    private mutating func addRegistries(in registries: StoredFile) {
        for folder in registries.children where folder.isNamed(#/\d+(\.\d+){3}/#) && folder["lock"].isLock {
            add(in: folder) { MachineStore.registryFiles.contains($0.name) }
        }
        add(in: registries)
    }

    private mutating func addRemoteKeys(in hosts: StoredFile) {
        for host in hosts.children where host.children.contains(where: { OwnedFolder.remoteKeys($0.url).isOwned }) {
            add(in: host) { OwnedFolder.remoteKeys($0.url).isOwned }
        }
        add(in: hosts)
    }

    /// Adds the copies that other computers have sent. `.sent` has a record of each.
    private mutating func addUploads(in uploads: StoredFile) {
        let records = uploads[".sent"]
        let copies = records[".lock"].isLock ? records.children.filter(\.isFolder).map(\.name) : []
        for folder in uploads.children where folder.isNamed(#/.+-[0-9a-f]{8}/#) && !copies.contains(folder.name) {
            add(in: folder)
        }
        add(in: uploads) { entry in
            let isCall = entry.isNamed(#/\.[0-9A-F-]{36}(\.variables)?/#)
            let isRecord = entry.name == records.name && records[".lock"].isLock
            return isCall || isRecord || copies.contains { entry.name == $0 || entry.name == "\($0).sum" }
        }
    }
}
