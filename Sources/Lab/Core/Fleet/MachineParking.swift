import Foundation
import MachineCore
import MachineHost
import MachineModel

/// The operations with which a fleet keeps the machines of a lab for its next start. `Machines` describes them.
public protocol MachineParking: Sendable {
    func origins(of requests: [CreateRequest], log: @escaping Log) async throws -> [String: String]?

    func saveFiles(of names: [String], at checkpoint: String) throws

    func park(_ names: [String], keeping checkpoints: [String], note: ParkingLot.Note, attachments: URL) async throws

    func unpark(_ entry: ParkingLot.Entry, as requests: [CreateRequest], at checkpoint: String, attachments: URL) async throws

    func evict(where isChosen: (ParkingLot.Entry) -> Bool) async throws

    @discardableResult
    func trimParked(to limit: UInt64, leaving needed: UInt64) async throws -> Bool
}

extension Machines: MachineParking {}
