// SPDX-License-Identifier: Apache-2.0

import Convergence
import Core
import Testing

@testable import ClusterState

struct LargeDifferenceTests {
    private func lines(from old: [String], to new: [String]) -> [String] {
        let texts = [old, new].map { JSONValue.string($0.joined(separator: "\n")) }
        return FieldChange.between(["text": texts[0]], and: ["text": texts[1]]).flatMap(\.change.lines)
    }

    @Test(.timeLimit(.minutes(1))) func aLargeFileShowsTheLinesThatDiffer() {
        let old = (0..<30_000).map { "a\($0)" }
        #expect(lines(from: old, to: old.map { $0 + "b" }).count == 1 + 2 * old.count)
        var edited = old
        edited[5] = "changed"
        edited.insert("added", at: 20_000)
        #expect(lines(from: old, to: edited).count == 1 + 3)
        #expect(lines(from: old, to: old.reversed()).count > old.count)
    }
}
