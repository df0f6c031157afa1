// SPDX-License-Identifier: Apache-2.0
import Core
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds

struct EventRuleTests {
    @Test("a target that EventBridge has not taken is a failure") func failedEntries() throws {
        try EventRule.refuseFailedEntries(in: ["FailedEntries": .array([])], to: "PutTargets")
        let entry: JSONValue = ["TargetId": "1", "ErrorCode": "ConcurrentModificationException"]
        let answer: JSONValue = ["FailedEntries": .array([entry])]
        #expect(throws: Failure.self) { try EventRule.refuseFailedEntries(in: answer, to: "PutTargets") }
    }
}
