// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting

/// How the values of charts, and what charts render, are read.
@Suite struct ChartValueTests {
    /// Replaces the cluster with a file that has these values, and returns the warnings and the stored values.
    private func replace(with values: String, in bench: Bench) async throws -> (notes: String, stored: JSONValue?) {
        var bench = bench
        let plain = try await Bench.withCluster().succeed("get cluster demo.example.com -o yaml")
        bench.files["cluster.yaml"] = plain.replacing(/(?m)^  resourceVersion:.*\n/, with: "")
            .replacing("\nspec:\n", with: "\nspec:\n  addons: [{chart: ./shop, values: {\(values)}}]\n")
        let result = await bench.run("replace -f cluster.yaml")
        try #require(result.code == 0, "\(result.text)")
        return (result.notes, try await bench.repository.existing("demo.example.com").spec.addons.first?.values)
    }

    @Test func newValuesHaveHelmsTypesAndSurviveAnExport() async throws {
        var bench = try await Bench.withCluster()
        let (notes, stored) = try await replace(
            with: #"a: 0400, b: 0.50, c: 1e3, d: n, e: "n", f: ["0400", 0x10], g: 1:30"#,
            in: bench
        )
        #expect(
            stored == ["a": 256, "b": .double(0.5), "c": 1000, "d": false, "e": "n", "f": ["0400", 16], "g": "1:30"]
        )
        #expect(!notes.contains("stays the text"))
        bench.files["again.yaml"] = try await bench.succeed("get cluster demo.example.com -o yaml")
        let again = await bench.run("replace -f again.yaml").exited(0)
        #expect(!again.notes.contains("stays the text"), "\(again.text)")
        #expect(try await bench.repository.existing("demo.example.com").spec.addons.first?.values == stored)
    }

    @Test func aStoredTextStaysUntilItIsEdited() async throws {
        let bench = try await Bench.withCluster()
        _ = try await replace(with: #"mode: "0400", debug: "n", "on": 1, "y": 2"#, in: bench)
        let kept = try await replace(with: "mode: 0400, debug: n, on: 1, y: 2", in: bench)
        #expect(kept.stored == ["mode": "0400", "debug": "n", "on": 1, "y": 2])
        #expect(kept.notes.contains("values.mode: stays the text \"0400\"") && kept.notes.contains("write 256"))
        #expect(try await replace(with: "mode: 0440, debug: n", in: bench).stored == ["mode": 288, "debug": "n"])
    }

    @Test func theLastOfARepeatedKeyCountsOnlyInARenderedChart() throws {
        let object = "metadata:\n  labels:\n    app: first\n    tier: web\n    app: last\n"
        let rendered = String(repeating: "---\n# Source: shop/templates/a.yaml\n\(object)", count: 150)
        let labels = try YamlDocument.manifest(rendered, file: "chart").map { $0["metadata"]?["labels"] }
        #expect(labels == Array(repeating: ["app": "last", "tier": "web"], count: 150))
        #expect(throws: CommandFailure.self) { try YamlDocument.manifest(object, file: "own.yaml") }
    }

    @Test(.tier(.integration)) func aLargeDefinitionFits() throws {
        let text = "enum: [\(String(repeating: "a,", count: 60_000))]\n"
        #expect(try YamlDocument.manifest(text, file: "chart").first?["enum"]?.array?.count == 60_000)
    }
}
