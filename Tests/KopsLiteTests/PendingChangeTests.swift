// SPDX-License-Identifier: Apache-2.0
import Testing

/// Changes that are declared, but not published yet.
@Suite struct PendingChangeTests {
    @Test func aRevertShowsWhatItDiscards() async throws {
        let bench = try await Bench.withGeneration()
        #expect(await bench.run("revert 1 --name demo.example.com").notes.isEmpty)
        try await bench.succeed("set cluster demo.example.com spec.kubelet.maxPods=44")
        #expect(await bench.run("revert 1 --name demo.example.com").notes.contains(#"+ "maxPods" : 44"#))
    }

    @Test func whatGetPrintsAsJSONCanBeReplaced() async throws {
        var bench = try await Bench.withGeneration()
        let all = try await bench.succeed("get all demo.example.com -o json")
        bench.files["all.json"] = all
        #expect(try await bench.succeed("replace -f all.json").contains("Unchanged instancegroup/nodes"))
    }
}
