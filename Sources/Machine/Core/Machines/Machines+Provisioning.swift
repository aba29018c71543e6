import MachineModel

/// The provisioning of machines that exist.
extension Machines {
    /// Runs the scripts that the creation of a machine has deferred.
    public func finishProvisioning(_ request: CreateRequest, log: @escaping Log) async throws {
        let machine = try await servedMachine(request.name)
        try await ProvisioningAccess.grant(to: request, of: self, if: !request.ownScripts.isEmpty) { access in
            try await access.open(for: machine)
            try await Customizer(machine: machine, log: log).run(request.ownScripts, addsVagrantUser: request.addsVagrantUser)
        }
        try await machine.flushDisks()
    }

    /// Copies the files, installs the packages and runs all scripts.
    ///
    /// A stack may be running, so the machine's containers stay in their closed network.
    public func provisionAgain(_ request: CreateRequest, log: @escaping Log) async throws {
        try request.check()
        let machine = try await servedMachine(request.name)
        let customizer = Customizer(machine: machine, log: log)
        try await customizer.copyFiles(of: request.customization, restartsEngine: true)
        // No rule can tell the packets of such a container from those of a script.
        let sharesNetwork = try await hasContainerInHostNetwork(machine)
        if sharesNetwork, let network = request.network, store.isClosed(network: network) {
            log(LogLine.warning("provisioning stays in the closed network, because a container uses the machine's own network."))
        }
        try await ProvisioningAccess.grant(to: request, of: self, if: !sharesNetwork, coversContainers: false) { access in
            try await access.open(for: machine)
            try await customizer.installPackages(of: request.customization)
            try await customizer.run(request.customization.scripts, addsVagrantUser: request.addsVagrantUser)
        }
        try await machine.flushDisks()
    }

    private func hasContainerInHostNetwork(_ machine: Machine) async throws -> Bool {
        let listing = try await SSHShell(client: machine.ssh).run("docker ps -aq --filter network=host", timeout: .seconds(120))
        return !listing.text.isEmpty
    }

    /// Returns a running machine whose shared folders answer.
    private func servedMachine(_ name: String) async throws -> Machine {
        let machine = try machine(name)
        try await machine.requireRunning()
        guard machine.configuration.driver.folders != nil else { return machine }
        let folders = SharedFolders(machine)
        if try await !folders.revive() { await folders.waitUntilConnected() }
        return machine
    }
}
