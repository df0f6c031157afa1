// SPDX-License-Identifier: Apache-2.0
import Clouds
import ClusterAPI
import Core
import NodeOS
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Machines

struct ArchitectureSurveyTests {
    @Test("a group that changes keeps its former files until no machine may need them") func leftovers() async throws {
        var bench = try await Bench.withMetal()
        try await bench.exportJoin()
        try await bench.edit("ig nodes", "metadata:", "metadata:\n  annotations: {kopslite.io/architectures: arm64}")
        var survey = try await ArchitectureSurvey(
            cluster: bench.repository.resolved("demo.example.com"),
            inForce: CurrentConfiguration(of: "demo.example.com", in: bench.repository),
            board: StatusBoard()
        )
        #expect(survey.surveyed.foundArchitectures["nodes"] == [.arm64, .amd64])
        survey.board?.reports = [
            AgentStatus(
                agent: "nodeup",
                instance: "nodes-1",
                instanceGroup: "nodes",
                phase: .converged,
                started: bench.now,
                updated: bench.now
            )
        ]
        #expect(survey.surveyed.foundArchitectures["nodes"] == [.arm64, .amd64])
        survey.board?.reports[0].architecture = .arm64
        #expect(survey.surveyed.foundArchitectures == ["nodes": [.arm64], "control-plane-a": [.amd64]])
    }

    @Test func anEmptyGroupFollowsTheClusterAndNotThisHost() async throws {
        var bench = try await Bench.withMetal()
        for group in ["nodes", "control-plane-a"] {
            try await bench.edit(
                "ig \(group)",
                "metadata:",
                "metadata:\n  annotations: {kopslite.io/architectures: arm64}"
            )
        }
        let update = "update cluster demo.example.com --yes"
        try await bench.succeed(update, "create ig more --name demo.example.com --edit=false", update)
        #expect(try await bench.repository.downloadedArchitectures(of: "more") == [["arm64"]])
    }

    @Test(arguments: [
        ("cluster", "architectures", true), ("ig nodes", "arch", true), ("ig nodes", "architectures", false),
    ])
    func anAnnotationWithoutEffectIsWarnedOf(object: String, key: String, isWarnedOf: Bool) async throws {
        var bench = try await Bench.withMetal()
        try await bench.succeed("unset cluster demo.example.com metadata.annotations")
        let shown = try await bench.succeed("get \(object) --name demo.example.com -o yaml")
        bench.files["edited.yaml"] = shown.replacing(
            "metadata:",
            with: "metadata:\n  annotations: {kopslite.io/\(key): arm64}"
        )
        let result = await bench.run("replace -f edited.yaml")
        #expect(result.code == 0 && result.notes.contains("is not used") == isWarnedOf, "\(result.text)")
    }

    @Test func localMachinesHaveTheArchitectureOfThisHost() async throws {
        let bench = try await Bench.withCluster()
        let annotation = "metadata.annotations.kopslite.io/architectures=arm64"
        await bench.refuse("set ig nodes --name demo.example.com \(annotation)", saying: "must be amd64")
    }

    @Test(
        "user-data checks the digest of the machine's own nodeup",
        arguments: [
            ("x86_64", 64, "digest-of-nodeup"), ("aarch64", 64, "digest-of-arm64/nodeup"),
            ("aarch64", 32, "a 32-bit system on aarch64"), ("riscv64", 64, "this machine is riscv64"),
        ]
    )
    func userData(machine: String, bits: Int, expected: String) async throws {
        let nodeups = ["nodeup", "arm64/nodeup"].map {
            AssetLock.Entry(name: $0, sha256: "digest-of-\($0)", size: nil, path: "", sources: [], roles: [])
        }
        let programs = "uname() { echo \(machine); }; getconf() { echo \(bits); }; sha256sum() { cat; }\n"
        let script = programs + UserData.installing(nodeups).replacing("/usr/local/bin/nodeup", with: "true")
        let result = try await SubprocessRunner().result(of: Command("sh", ["-euc", script]))
        #expect((result.text + result.lastErrors).contains(expected))
        #expect((result.code == 0) == expected.hasPrefix("digest"))
    }
}
