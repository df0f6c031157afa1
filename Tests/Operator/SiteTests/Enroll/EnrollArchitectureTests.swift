// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import Update

@Suite("enrolling a machine that is not amd64") struct EnrollArchitectureTests {
    private let enroll = "toolbox enroll demo.example.com --instance-group nodes --host 10.0.0.7 --ssh-user admin"

    private func bench(_ architecture: String = "aarch64", bits: Int = 64) async throws -> Bench {
        var bench = try await Bench.withMetal()
        try await bench.exportJoin("--instance-group nodes --host 10.0.0.8")
        bench.shell = TestShell(architecture: architecture, bits: bits)
        return bench
    }

    private func expectRefusal(_ bench: Bench, _ words: String...) async throws {
        let before = try await bench.repository.generations(of: "demo.example.com").current().number
        let result = await bench.run(enroll)
        #expect(result.code == 1 && words.allSatisfy { result.notes.contains($0) }, "\(result.text)")
        #expect(result.notes.split(separator: "\n").count == 1)
        #expect(try await bench.hostNames == ["nodes-1"])
        #expect(try await bench.repository.generations(of: "demo.example.com").current().number == before)
    }

    @Test(
        .tier(.integration),
        arguments: [("armv7l", 32), ("i686", 32), ("riscv64", 64), ("aarch64", 32), ("x86_64", 32)]
    )
    func otherSystemsAreNamed(architecture: String, bits: Int) async throws {
        try await expectRefusal(bench(architecture, bits: bits), "--host", architecture)
    }

    @Test func itsFilesArePublishedAndNoOtherMachineChanges() async throws {
        let bench = try await bench()
        let (workers, controlPlane) = try await (
            bench.repository.publishedConfig(of: "nodes"), bench.repository.publishedConfig(of: "control-plane-a")
        )
        #expect(!bench.fileRepository.requests.all.joined().contains("arm64"))
        try await bench.succeed(enroll)
        #expect(try await bench.repository.downloadedArchitectures(of: "nodes") == [["amd64"], ["arm64"]])
        #expect(try await bench.repository.publishedConfig(of: "nodes").narrowed(to: .amd64) == workers)
        #expect(try await bench.repository.publishedConfig(of: "control-plane-a") == controlPlane)
        #expect(try await bench.succeed("update cluster demo.example.com").contains("No changes"))
        let listed = try await bench.succeed("get assets demo.example.com")
        #expect(listed.contains("arm64/kubelet") && listed.contains("arm64/nodeup") && !listed.contains("arm64/etcd"))
        let bundled = try await PublishedArchitectures(in: bench.repository).groupsStatingArchitectures(
            of: bench.repository.resolved("demo.example.com")
        )
        #expect(bundled.map(\.statedArchitectures) == [[.amd64], [.amd64, .arm64]])

        let current = try await bench.repository.generations(of: "demo.example.com").current()
        let objects = try await JSONValue(parsing: current.object(named: "addons/kube-proxy.json")).array ?? []
        let pods = objects.compactMap { $0.member(at: "spec.template.spec") }
        #expect(pods.count == 2)
        for (pod, architecture) in zip(pods, ["amd64", "arm64"]) {
            #expect(pod["nodeSelector"]?["kubernetes.io/arch"]?.string == architecture)
            #expect(pod["containers"]?.array?.first?["image"]?.string?.contains(architecture) == true)
        }
    }

    @Test func anEmptyGroupGetsOnlyTheFilesOfItsFirstMachine() async throws {
        let bench = try await bench()
        try await bench.succeed(enroll.replacing("nodes", with: "control-plane-a"))
        #expect(try await bench.repository.downloadedArchitectures(of: "control-plane-a") == [["arm64"]])
        #expect(try await bench.succeed("update cluster demo.example.com").contains("No changes"))
    }

    @Test func aRevertKeepsTheFilesOfMachinesThatCameLater() async throws {
        let bench = try await bench()
        try await bench.succeed(enroll)
        let request = try await UpdateRequest(reverting: "demo.example.com", to: 1, in: bench.repository)
        #expect(try await UpdatePlanner(request, in: bench).plan().isEmpty)
    }

    @Test func noOtherChangeIsPublishedUnseen() async throws {
        let bench = try await bench()
        try await bench.succeed("set cluster demo.example.com spec.kubelet.maxPods=50")
        try await expectRefusal(bench, "other changes")
    }

    @Test func whatTheMirrorLacksIsNamed() async throws {
        var bench = try await bench()
        bench.fileRepository.lacking = ["arm64"]
        try await expectRefusal(bench, "spec.assets.fileRepository", "arm64 machines of nodes")
        bench.fileRepository.lacking = ["kopslite/linux/arm64"]
        bench.agents["nodeup"] = [1]
        try await expectRefusal(bench, "kopslite-agents-arm64")
        bench.agents["arm64/nodeup"] = [2]
        try await bench.succeed(enroll)
        #expect(try await bench.succeed("get assets demo.example.com").contains([UInt8]([2]).sha256))
    }

    @Test func eachArchitectureHasItsOwnContainerd() async throws {
        let bench = try await bench()
        try await bench.succeed("unset cluster demo.example.com spec.containerd")
        func name(_ suffix: String, _ digit: String) async throws -> NodeConfig {
            let (field, digest) = ("spec.containerd.packages", String(repeating: digit, count: 64))
            let url = "\(field).url\(suffix)=https://example.com/\(suffix.lowercased()).tar.gz"
            try await bench.succeed("set cluster demo.example.com \(url) \(field).hash\(suffix)=\(digest)")
            try await bench.succeed("update cluster demo.example.com --yes")
            return try await bench.repository.publishedConfig(of: "nodes")
        }
        let before = try await name("Amd64", "a")
        try await expectRefusal(bench, "spec.containerd.packages.urlArm64")
        #expect(try await name("Arm64", "b") == before)
        try await bench.succeed(enroll)
        let after = try await bench.repository.publishedConfig(of: "nodes")
        #expect(after.narrowed(to: .amd64) == before && after.arm64Assets?["containerd"]?.sha256.first == "b")
    }
}
