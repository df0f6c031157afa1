// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import NodeAPI
import Testing

@testable import ClusterState

@Suite("the stored record of a takeover")
struct TakeoverRecordTests {
    typealias Step = TakeoverProgress.Step

    /// As the release ed7ca625 has written it.
    private func stored(at step: Step) -> JSONValue {
        let fields: [(Step, JSONValue)] = [
            (
                .planned,
                [
                    "source": "s3://kops", "fingerprint": "f", "kopsVersion": "1.36.2", "specs": [["kind": "Cluster"]],
                    "needsInternalName": false,
                ]
            ),
            (
                .planned,
                [
                    "identity": "uid", "controllers": [], "held": [:], "controlPlanes": [], "workers": [],
                    "readyWorkers": [],
                ]
            ),
            (
                .held,
                ["before": ["groups": [:]], "held": ["dns-controller": 1], "workers": ["i-2"], "readyWorkers": ["i-2"]]
            ),
            (
                .snapshotted,
                ["attempt": "0a1b2c3d", "controlPlanes": ["i-1"], "frozen": 820_000_000, "backup": "snapshot"]
            ),
            (.switched, ["outage": 147]),
        ]
        var record: JSONValue = ["step": .string(step.rawValue)]
        for (first, members) in fields where first <= step { record = record.overlaid(with: members) }
        if step == .finished { record["before"] = .none }
        return record
    }

    private func read(_ bytes: [UInt8]) throws -> TakeoverRecord? {
        try JSONDecoder().decode(StoredTakeover.self, from: Data(bytes)).record
    }

    @Test(arguments: Step.allCases) func eachStepOfFormatOneOpensWhole(step: Step) throws {
        let record = try #require(try read(stored(at: step).encoded()))
        #expect(record.step == step)
        #expect(try read(record.encoded()) == record)
        #expect(record.progress.hold?.replicas == ((.held ... .committed).contains(step) ? ["dns-controller": 1] : nil))
        #expect(record.progress.cutover?.backup == ((.snapshotted ... .switched).contains(step) ? "snapshot" : nil))
        let opensInEarlierReleases = (try? StoredFormat.check(record.encoded(), of: "it")) != nil
        #expect(opensInEarlierReleases == (step < .held || step >= .switched))
    }

    @Test(arguments: ["before", "attempt", "frozen", "backup"]) func aStepWithoutItsDataIsDamaged(field: String) throws
    {
        var record = stored(at: .terminated)
        record[field] = .none
        #expect(try read(record.encoded()) == nil)
    }
}
