// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Convergence
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting

@Suite struct MergeTests {
    /// Every kind of value, and `nil` for a field that is not set.
    private static let values: [JSONValue?] = [
        nil, 1, 2, [:], ["a": 1], ["a": 2], ["a": 1, "b": 1], ["b": ["c": 1]], [], ["x"], ["x", "y"], [["name": "a"]],
        [["name": "a", "v": 1]], [["name": "a"], ["name": "b"]], [["name": "b"], ["name": "a"]],
        [["name": "a"], ["name": "a"]],
    ]
    private static let documents = values.map { value in JSONValue.object(value.map { ["f": $0] } ?? [:]) }

    private static func leaves(of value: JSONValue, at path: String = "") -> Set<String> {
        guard let parts = NamedParts(value) else { return ["\(path)=\(FieldChange.text(value))"] }
        return Set(parts.names.flatMap { leaves(of: parts[$0] ?? .null, at: "\(path)/\($0)") })
    }

    @Test func laws() {
        for base in Self.documents {
            for ours in Self.documents {
                #expect(FieldChange.between(base, and: ours).isEmpty == (base == ours), "\(base) \(ours)")
                for theirs in Self.documents { check(base, ours, theirs) }
            }
        }
    }

    private func check(_ base: JSONValue, _ ours: JSONValue, _ theirs: JSONValue) {
        let merge = ThreeWayMerge(base: base, ours: ours, theirs: theirs)
        let (old, mine, other) = (Self.leaves(of: base), Self.leaves(of: ours), Self.leaves(of: theirs))
        let merged = Self.leaves(of: merge.merged)
        let laws = [
            "a side alone wins": (theirs != base || merge.merged == ours) && (ours != base || merge.merged == theirs),
            "only two changes conflict": merge.conflicts.isEmpty
                || Set([base, ours, theirs].map(FieldChange.text)).count == 3,
            "both see the conflicts": merge.conflicts.count
                == ThreeWayMerge(base: base, ours: theirs, theirs: ours).conflicts.count,
            "no value comes from the base": merged.isSubset(of: mine.union(other)),
            "no change is lost in silence": !merge.conflicts.isEmpty
                || merged == mine.intersection(other).union(mine.union(other).subtracting(old)),
            "applying a file again changes nothing": ThreeWayMerge(base: ours, ours: ours, theirs: merge.merged).merged
                == merge.merged,
        ]
        for (law, holds) in laws where !holds { Issue.record("\(law): \(base), \(ours), \(theirs)") }
    }

    @Test func namedListsAreMergedByName() {
        let merge = ThreeWayMerge(
            base: [["name": "a", "v": 1], ["name": "b"]],
            ours: [["name": "c"], ["name": "a", "v": 1], ["name": "b"]],
            theirs: [["name": "a", "v": 2], ["name": "d"]]
        )
        #expect(merge.conflicts.isEmpty && merge.merged == [["name": "c"], ["name": "a", "v": 2], ["name": "d"]])
    }

    @Test func otherListsAreOneValue() {
        let merge = ThreeWayMerge(base: ["l": ["a"]], ours: ["l": ["a", "b"]], theirs: ["l": ["a", "c"]])
        #expect(merge.conflicts.map(\.line) == [#"l: was ["a"], theirs is ["a","c"], yours is ["a","b"]"#])
    }

    @Test func aLongTextIsComparedByLines() {
        let changes = FieldChange.between(["t": "a\nb\n", "gone": 1], and: ["t": "a\nc\n"])
        #expect(changes.flatMap(\.change.lines) == ["~ t:", "    - b", "    + c", "- gone: 1"])
    }
}
