// SPDX-License-Identifier: Apache-2.0
import Core
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting

/// What `validate` makes of the record that protokube keeps of an add-on's change.
@Suite struct AddonChangeTests {
    private func validate(verdict: JSONValue?, isCurrent: Bool = true) async throws -> Bench.Result {
        let bench = try await Bench.withCluster(
            "--zones local-a --node-count 1 --file-repository \(RepositoryHTTP.url)"
        )
        try await bench.succeed("update cluster demo.example.com --yes")
        let generation = try await bench.repository.generations(of: "demo.example.com").current()
        bench.kube["configmaps"] = [try await generation.inventory(ofProxyWith: verdict, isCurrent: isCurrent)]
        return await bench.run("validate cluster demo.example.com --wait 1m")
    }

    private let verdict: JSONValue = [
        "reason": "pod a on b crashes", "log": ["fatal: no such setting"], "workingGeneration": 1, "isTakenBack": true,
    ]

    @Test func aFailedChangeEndsTheWaitWithItsLogAndTheRevert() async throws {
        let result = try await validate(verdict: verdict)
        #expect(result.code == 2 && !result.text.contains("waiting for"), "\(result.text)")
        for words in ["has been taken back", "fatal: no such setting", "kopslite revert 1 --name demo.example.com"] {
            #expect(result.text.contains(words), "\(result.text)")
        }
    }

    @Test func theVerdictOnAnEarlierGenerationDoesNot() async throws {
        let result = try await validate(verdict: verdict, isCurrent: false)
        #expect(result.text.contains("waiting for") && !result.text.contains("taken back"), "\(result.text)")
    }
}
