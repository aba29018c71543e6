import LabFile
import LabHosts

/// The number of further students whose labs fit on a host.
public struct HostCapacity: Sendable, Equatable {
    public let host: String
    public let students: Int
    /// The resource that the host lacks for more students, with its amounts.
    public let limit: String

    /// `make bench NAME=class` measures these values.
    private enum Need {
        /// The labs of three light machines that a processor carries while students work.
        static let labsPerProcessor = 12.0
        /// Virtual machines take more, most of all without KVM.
        static let virtualLabsPerProcessor = 2.0
        static let reserve = 512
    }

    /// - Parameter present: the number of students who have their labs there.
    public init(_ report: HostReport, of host: String, lab: Topology, present: Int = 0) {
        self.host = host
        let machines = max(1, lab.machines.count)
        let memory = ClassLab.memory(of: lab)
        let perProcessor =
            (lab.capabilities.hasOwnKernel ? Need.virtualLabsPerProcessor : Need.labsPerProcessor) * 3 / Double(machines)
        let byMemory = (report.freeMemory - Need.reserve) / max(1, memory)
        let byProcessors = Int(Double(report.processors) * perProcessor)
        students = max(0, min(byMemory, byProcessors - present))
        limit =
            if byMemory <= byProcessors - present {
                "each needs \(memory) MiB of RAM, and \(report.freeMemory) MiB are free"
            } else {
                "its CPUs are enough for \(byProcessors) in all"
            }
    }

    /// Gives the next student the best host.
    static func take(from rooms: [HostCapacity], load: inout [String: Int]) throws -> String {
        guard let host = best(of: rooms, load: load) else { throw LabError("no host has room") }
        load[host, default: 0] += 1
        return host
    }

    /// Chooses the host for the next student: the one with the largest part of its room left.
    ///
    /// - Parameter load: the number of new students on each host.
    public static func best(of rooms: [HostCapacity], load: [String: Int]) -> String? {
        rooms.max { one, other in
            func rest(_ room: HostCapacity) -> Double { 1 - Double(load[room.host] ?? 0) / Double(max(1, room.students)) }
            return rest(one) < rest(other)
        }?.host
    }
}
