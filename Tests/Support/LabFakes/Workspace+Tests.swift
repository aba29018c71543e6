import Foundation
import LabCore
import LabFile

extension Workspace {
    /// Creates a workspace whose settings are those of its topology.
    package init(
        topology: Topology, file: URL, source: String, fleet: any Fleet, store: LabStore, isFresh: Bool = false,
        events: @escaping LabEvents = { _ in }
    ) {
        var settings = LabSettings()
        settings.orchestrator = topology.orchestrator
        settings.isLight = topology.isLight
        settings.isFaithful = topology.isFaithful
        settings.seed = topology.seed
        self.init(
            topology: topology, settings: settings, file: file, source: source, fleet: fleet, store: store, isFresh: isFresh,
            events: events)
    }
}
