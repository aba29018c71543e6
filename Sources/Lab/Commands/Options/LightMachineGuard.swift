import LabFile

/// Keeps people whom the user does not trust with the host from light machines, unless the command line has `--light`.
enum LightMachineGuard {
    /// - Parameter people: those who get a shell, for the message.
    /// - Throws: ``LabError`` if a machine of the lab is a container.
    static func check(_ lab: Topology, for people: String) throws {
        guard lab.isLight || lab.machines.contains(where: \.request.isContainer) else { return }
        throw LabError(
            "lab \"\(lab.name)\" has light machines, on which \(people) can become root of the host: use virtual machines, "
                + "or accept that with --light")
    }
}
