// SPDX-License-Identifier: Apache-2.0
import FoundationEssentials
import NodeAPI
import Testing

struct FeatureLevelTests {
    private let bare = AgentStatus(
        agent: "nodeup",
        instance: "a",
        instanceGroup: "b",
        phase: .converged,
        started: Date(),
        updated: Date()
    )

    @Test(arguments: 0...FeatureLevel.current + 1) func aNumberIncludesTheLevelsBeforeIt(number: Int) throws {
        var status = bare
        status.featureLevel = number
        let read = try AgentStatus(parsing: status.encoded())
        #expect(FeatureLevel.allCases.filter(read.understands) == Array(FeatureLevel.allCases.prefix(number)))
    }

    @Test func anAgentWithoutANumberIsKnownByItsFields() {
        var status = bare
        status.looksForGenerations = true
        status.takesTasks = true
        #expect(FeatureLevel.allCases.filter(status.understands) == [.following, .tasks])
    }
}
