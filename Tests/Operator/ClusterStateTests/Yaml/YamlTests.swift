// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// YAML as people write it for kops.
struct YamlTests {
    private func value(_ text: String) throws -> JSONValue? { try YamlDocument.all(in: text, file: "f").first?.value }

    @Test(
        "only numbers written as in JSON are numbers",
        arguments: [
            ("20:00", "20:00"), ("1.20", "1.20"), ("010", "010"), ("1_000", "1_000"), ("0x10", "0x10"), ("12", 12),
            ("-3", -3), ("0.1", .double(0.1)), ("'7'", "7"), ("true", true), ("~", .null),
        ] as [(String, JSONValue)]
    )
    func scalars(_ text: String, _ expected: JSONValue) throws { #expect(try value("a: \(text)")?["a"] == expected) }

    @Test func mergeKeysBringInWhatIsNotThere() throws {
        let text = """
            base: &base {a: 1, b: 1}
            other: &other {b: 2, c: 2}
            one: {<<: *base, b: 3}
            both: {<<: [*base, *other], d: 4}
            """
        #expect(try value(text)?["one"] == ["a": 1, "b": 3])
        #expect(try value(text)?["both"] == ["a": 1, "b": 1, "c": 2, "d": 4])
        #expect(throws: CommandFailure.self) { try value("a: {<<: text}") }
    }

    @Test func aMarkOfTheEncodingIsNoName() throws { #expect(try value("\u{FEFF}kind: Cluster")?["kind"] == "Cluster") }
}
