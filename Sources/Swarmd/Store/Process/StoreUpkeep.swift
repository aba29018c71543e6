import Logging
import SwarmSupport

/// Keeps the file and the memory of the local etcd small, and makes a full store writable again.
///
/// It runs on every manager, not only on the swarm's leader: a full store cannot record who leads.
struct StoreUpkeep: Sendable {
    let members: EtcdMembers
    let quota: Int
    let reserve: DiskReserve
    let logger: Logger

    /// Runs until cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in await follow(&group) }
    }

    private func follow(_ group: inout DiscardingTaskGroup) async {
        var plan = UpkeepPlan(quota: UInt64(quota))
        var wasFull = false
        while !Task.isCancelled {
            do {
                let status = try await members.status()
                reserve.renew()
                if status.isFull != wasFull {
                    wasFull = status.isFull
                    logger.notice(wasFull ? "the swarm's store is full, freeing space" : "the swarm's store has space again")
                }
                let rank = plan.isWasteful(status) ? try await rank(of: status.memberID) : 0
                for step in plan.steps(for: status, rank: rank, now: .now) {
                    logger.debug("maintaining the store: \(step)")
                    switch step {
                    case .compact(let revision): try await members.compact(to: revision)
                    case .defragment: try await members.defragment()
                    case .clearAlarm: try await members.clearSpaceAlarm()
                    // Takes several seconds, in which the plan must not miss what is written.
                    case .renewLog:
                        group.addTask { try? await members.renewLog(length: EtcdConfiguration.logLength(in: status.version)) }
                    }
                }
            } catch {
                // Usually etcd is starting or has no leader.
                logger.debug("cannot maintain the store: \(error)")
            }
            try? await Task.sleep(for: Timeouts.ofThisHost.storeCheck)
        }
    }

    /// Returns the number of members with a lower ID.
    private func rank(of member: UInt64) async throws -> Int { try await members.members().count { $0.id < member } }
}
