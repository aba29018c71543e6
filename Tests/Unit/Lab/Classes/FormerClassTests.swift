import Checkout
import Foundation
import Testing

@testable import LabClasses

/// Recorded classes from released states of main.
@Suite struct FormerClassTests {
    @Test func `a class of a former release goes on as it was`() throws {
        func recorded<Value: Decodable>(_ name: String) throws -> Value {
            let file = Checkout.file("Tests/Unit/Lab/Classes/Recorded/483fc378.\(name).json")
            return try JSONDecoder().decode(Value.self, from: Data(contentsOf: file))
        }
        let (plan, roster): (ClassPlan, ClassRoster) = (try recorded("class"), try recorded("roster"))
        #expect(plan.hosts.map(plan.roster) == [roster])
    }
}
