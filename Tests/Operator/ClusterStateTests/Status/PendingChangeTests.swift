// SPDX-License-Identifier: Apache-2.0
import Testing

@testable import CommandTesting

/// Changes that are declared, but not published yet.
@Suite struct PendingChangeTests {
    @Test func aRevertShowsWhatItDiscards() async throws {
        let bench = try await Bench.withGeneration()
        #expect(await bench.run("revert 1 --name demo.example.com").exited(0).notes.isEmpty)
        try await bench.succeed("set cluster demo.example.com spec.kubelet.maxPods=44")
        #expect(
            await bench.run("revert 1 --name demo.example.com").exited(0).notes.contains("+ spec.kubelet.maxPods: 44")
        )
    }

    @Test func theDeclarationIsShownByItsFields() async throws {
        let bench = try await Bench.withGeneration()
        try await bench.succeed("set ig nodes --name demo.example.com spec.maxSize=4")
        let plan = try await bench.succeed("revert 1 --name demo.example.com")
        #expect(plan.contains("    ~ spec/instancegroups/nodes.json\n        ~ spec.maxSize: 4 -> 1\n"), "\(plan)")
    }

    @Test(arguments: [false, true]) func aGroupThatIsNotPublishedIsNamed(besideOthers: Bool) async throws {
        var bench = try await Bench.withGeneration()
        let group = try await bench.succeed("get ig nodes --name demo.example.com -o yaml")
        bench.files["more"] = group.replacing("name: nodes\n", with: "name: more\n")
        try await bench.succeed("create -f more")
        if besideOthers { try await bench.succeed("set cluster demo.example.com spec.kubelet.maxPods=44") }
        let plan = try await bench.succeed("delete -f more")
        #expect(plan.contains("  declaration\n    - spec/instancegroups/more.json\n"), "\(plan)")
    }

    @Test func whatGetPrintsAsJSONCanBeReplaced() async throws {
        var bench = try await Bench.withGeneration()
        let all = try await bench.succeed("get all demo.example.com -o json")
        bench.files["all.json"] = all
        #expect(try await bench.succeed("replace -f all.json").contains("Unchanged instancegroup/nodes"))
    }
}
