// SPDX-License-Identifier: Apache-2.0
import Foundation
import StateStore
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Machines
@testable import Rollout

/// No machine is given up for a successor that could not become a node.
@Suite struct SuccessorTests {
    private struct Silence: RolloutObserver {
        func progress(_ line: String) {}
        func willUpdate(_ machine: RolloutPlan.Machine) async throws {}
        func didUpdate(_ machine: RolloutPlan.Machine) async throws {}
        func shouldContinue() async throws -> Bool { true }
    }

    @Test func anImageThatItsGroupDoesNotApprove() async throws {
        let image = NSTemporaryDirectory() + "image-\(UUID())"
        try FileManager.default.createDirectory(atPath: image + "/usr/lib", withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: image) }
        try Data().write(to: URL(fileURLWithPath: image + "/usr/lib/os-release"))
        var world = try await FleetWorld(workers: 1)
        let annotation = "  annotations: {kopslite.io/image-keys: \(String(repeating: "a", count: 64))}\n"
        try await world.bench.edit("ig nodes", "metadata:\n", "metadata:\n" + annotation)
        try await world.bench.edit("ig nodes", "  role:", "  image: \(image)\n  role:")
        try await world.succeed("update cluster demo.example.com --yes")
        let result = await world.run("rolling-update cluster demo.example.com --yes").exited(1)
        #expect(result.text.contains("requires an approved image"), "\(result.text)")
        #expect(await world.fleet.log.isEmpty)
    }

    @Test func nodeupThatTheStoreHasLost() async throws {
        var bench = Bench(cloud: TestCloud(isReal: true), agents: ["nodeup": [1], "protokube": [2]])
        bench.environment["KOPSLITE_RELEASES"] = RepositoryHTTP.url
        bench.fileRepository.lacking = ["/kopslite/"]
        try await bench.succeed("create cluster demo.example.com --yes")
        for key in try await bench.store.list(StoreKey("demo.example.com/agents")) {
            try await bench.store.remove(key, when: .always)
        }
        let before = await bench.cloud.log
        let result = await bench.run("rolling-update cluster demo.example.com --force --cloudonly --yes").exited(1)
        #expect(result.text.contains("is missing or altered"), "\(result.text)")
        #expect(await bench.cloud.log == before)
    }

    @Test func aMissingImageInThePlanThatAResumedUpdateMakes() async throws {
        var world = try await FleetWorld(workers: 1)
        try await world.bench.edit("ig nodes", "  role:", "  image: /no/such/image\n  role:")
        try await world.succeed("update cluster demo.example.com --yes")
        let update = try await RollingUpdate(of: Fleet.cluster, in: world.bench.repository, world)
        let none = OutdatedAgents(among: [], of: Fleet.cluster, on: StatusBoard())
        let shown = RolloutPlan(groups: [], unfinished: "it was paused", outdatedAgents: none)
        let failure = await refusalCode { _ = try await update.run(shown, observer: Silence()) }
        #expect(failure?.contains("no root file system") == true, "\(failure ?? "")")
        #expect(await world.fleet.log.isEmpty)
    }
}
