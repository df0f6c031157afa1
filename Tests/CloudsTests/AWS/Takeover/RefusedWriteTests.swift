// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsTakeover

/// The law that no refusal of AWS leaves a cluster without a way to an API.
///
/// Dry runs and IAM's simulator foresee none of these refusals, as with a policy that changes meanwhile.
@Suite(.tier(.soak), .enabled(if: KopsAccount.hasDirect, KopsAccount.directRemedy))
struct RefusedWriteTests {
    private static let abandon = "adopt cluster --abandon --yes"
    private static let commit = "adopt cluster --commit --yes"

    /// `nil` for a write to Kubernetes.
    private static func kind(of write: String) -> String? {
        guard !write.contains(" api/"), !write.contains(" apis/") else { return nil }
        let words = write.split(separator: " ")
        let ofStores = [
            "PUT": "PutObject of kops", "DELETE": "DeleteObject of kops", "record": "PutObject", "write": "PutObject",
            "remove": "DeleteObject",
        ]
        return ofStores[String(words[0])] ?? String(words[1])
    }

    private struct Writes {
        var beforeFreeze: Set<String> = []
        var withoutAPI: Set<String> = []
        var later: Set<String> = []
    }

    private func writes(of line: String, in scene: KopsScene) async throws -> Writes {
        let writes = Mutex(Writes())
        let result = await scene.run(line) { write in
            guard let kind = Self.kind(of: write) else { return }
            let phase =
                await !scene.machines.hasFrozen
                ? \Writes.beforeFreeze : await scene.machines.serves ? \.later : \.withoutAPI
            writes.withLock { _ = $0[keyPath: phase].insert(kind) }
        }
        try #require(result.code == 0, "\(result.text)")
        return writes.withLock { $0 }
    }

    @Test(arguments: [false, true]) func eachKindIsRefusedForGood(onlyAfterFreeze: Bool) async throws {
        try await KopsAccount.with("direct/default") { account in
            try await KopsScene(account, addons: "").age(["control_plane_policy"])
            var kinds: Set<String> = []
            try await account.trying { scene in
                let forth = try await writes(of: "\(scene.adopt) --yes", in: scene)
                let back = try await writes(of: Self.abandon, in: scene)
                #expect(forth.withoutAPI == ["PutObject", "PutObject of kops", "TerminateInstanceInAutoScalingGroup"])
                #expect(
                    forth.later == [
                        "CreateTags", "DeleteObject", "DeleteObject of kops", "DeleteTags", "PutObject",
                        "ResumeProcesses", "UpdateAutoScalingGroup",
                    ]
                )
                kinds =
                    onlyAfterFreeze
                    ? forth.withoutAPI.union(forth.later).union(back.later).union(back.withoutAPI) : forth.beforeFreeze
            }
            print("measured: refused \(onlyAfterFreeze ? "after the freeze" : "always"): \(kinds.sorted())")
            for kind in kinds.sorted() {
                try await account.trying { try await refuse(kind, from: onlyAfterFreeze ? .freeze : .start, in: $0) }
            }
        }
    }

    private enum Moment { case start, freeze, fence }

    private func refuse(_ kind: String, from moment: Moment, in scene: KopsScene) async throws {
        let denying: KopsScene.Interference = { write in
            let hasBegun =
                switch moment {
                case .start: true
                case .freeze: await scene.machines.hasFrozen
                case .fence: await scene.machines.hasFenced
                }
            if Self.kind(of: write) == kind, hasBegun {
                throw KopsScene.Denial()
            }
        }
        var failures = 0
        for line in ["\(scene.adopt) --yes", Self.abandon] {
            let result = await scene.run(line, before: denying)
            if result.code != 0 { failures += 1 }
            try await scene.wait(.seconds(1))
            if moment == .start { #expect(await !scene.machines.hasFrozen, "\(kind): \(result.text)") }
            guard await !scene.machines.serves else { continue }
            let named = try #require(
                result.notes.firstMatch(of: /to bring kops' API back: kopslite (.*)/)?.1,
                "\(kind): \(result.text)"
            )
            let again = await scene.run(String(named), before: denying)
            try await scene.wait(.seconds(1))
            #expect(await scene.machines.serves, "\(kind): \(again.text)")
        }
        // EC2 terminates what a group will not.
        #expect((failures == 0) == (kind == "TerminateInstanceInAutoScalingGroup"), "\(kind)")
    }

    /// From then on, the helpers no longer give up by themselves.
    @Test(arguments: ["direct/default", "direct/ha"]) func soItIsAfterTheFence(name: String) async throws {
        try await KopsAccount.with(name) { account in
            for kind in ["PutObject", "PutObject of kops", "TerminateInstanceInAutoScalingGroup"] {
                try await account.trying { try await refuse(kind, from: .fence, in: $0) }
            }
        }
    }

    /// Each run is refused the first kind that has not been refused yet.
    @Test func soItIsInTheCommit() async throws {
        try await KopsAccount.with("direct/default") { account in
            try await account.trying { scene in
                try await scene.age(["control_plane_policy"])
                try await scene.succeed("\(scene.adopt) --yes")
                let refused = Mutex<[String]>([])
                for round in 0... {
                    let result = await scene.run(Self.commit) { write in
                        guard let kind = Self.kind(of: write) else { return }
                        try refused.withLock { kinds in
                            if kinds.count == round, !kinds.contains(kind) { kinds.append(kind) }
                            // Other new kinds fail too, or those that run at the same time would never have their turn.
                            if !kinds.prefix(round).contains(kind) { throw KopsScene.Denial() }
                        }
                    }
                    try await scene.wait(.seconds(1))
                    #expect(await scene.machines.serves, "\(result.text)")
                    let state = try await scene.account.state()
                    let hasRights = state.contains {
                        $0.contains("masters.") && $0.contains(/kopslite-takeover|GetSecretValue/)
                    }
                    #expect(hasRights, "\(result.text)")
                    if refused.withLock({ $0.count }) == round { break }
                }
                print("measured: refused in the commit: \(refused.withLock { $0 })")
                try await scene.expectCommitted()
            }
        }
    }
}
