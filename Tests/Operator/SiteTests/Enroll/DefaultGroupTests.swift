// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Testing

@testable import ClusterState
@testable import CommandTesting

/// The group that a machine joins without `--instance-group`.
struct DefaultGroupTests {
    private static let name = "demo.example.com"

    private func groups(_ bench: Bench) async throws -> [String] {
        try await bench.repository.hosts(of: Self.name).map { "\($0.name) \($0.group)" }.sorted()
    }

    @Test(arguments: ["enroll", "toolbox enroll", "export join"])
    func itIsTheOnlyGroupOfWorkers(command: String) async throws {
        let bench = try await Bench.withMetal()
        try await bench.succeed("\(command) \(Self.name) --host 10.0.0.7 --machine rack7")
        #expect(try await groups(bench) == ["rack7 nodes"])
    }

    @Test func amongSeveralOnlyAnEnrolledMachineHasOne() async throws {
        let bench = try await Bench.withMetal()
        try await bench.succeed("create instancegroup large --name \(Self.name)", "update \(Self.name) --yes")
        await bench.refuse("enroll \(Self.name) --host 10.0.0.7", saying: "large, nodes", "--instance-group")
        try await bench.exportJoin("--instance-group large --host 10.0.0.7 --machine rack7")
        try await bench.exportJoin("--instance-group control-plane-a --host 10.0.0.5 --machine rack5")
        for options in ["--host 10.0.0.7", "--host 10.0.0.7 --machine rack7", "--host 10.0.0.5"] {
            try await bench.exportJoin(options)
        }
        #expect(try await groups(bench) == ["rack5 control-plane-a", "rack7 large"])
    }

    @Test func withoutWorkersAControlPlaneIsNotGuessed() async throws {
        let bench = try await Bench.withMetal()
        try await bench.succeed("set cluster \(Self.name) spec.allowSchedulingOnControlPlanes=true")
        try await bench.succeed("delete instancegroup nodes --name \(Self.name) --yes")
        await bench.refuse("export join \(Self.name) --host 10.0.0.7", saying: "has no group of workers")
    }

    @Test func aCloudThatLaunchesMachinesSaysSo() async throws {
        let bench = try await Bench.withCluster()
        try await bench.succeed("create instancegroup large --name \(Self.name)")
        await bench.refuse("enroll \(Self.name) --host 10.0.0.7", saying: "launches the machines")
    }
}
