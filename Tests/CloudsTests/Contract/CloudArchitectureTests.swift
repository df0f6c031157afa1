// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import StateStore
import TestSupport
import Testing

@testable import AWSProvider
@testable import ClusterState
@testable import CommandTesting

/// Workers of arm64 beside a control plane of amd64, on each cloud that has both.
struct CloudArchitectureTests {
    /// The files that Terraform is given, by name.
    private func terraform(_ run: (String) async throws -> String) async throws -> [String: String] {
        let out = NSTemporaryDirectory() + "arm64-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: out) }
        _ = try await run("update cluster --target terraform --out \(out) --yes")
        var files: [String: String] = [:]
        for name in try FileManager.default.subpathsOfDirectory(atPath: out) {
            files[name] = try? String(contentsOfFile: "\(out)/\(name)", encoding: .utf8)
        }
        let workers = files.values.filter { $0.contains("arm64/nodeup".utf8.sha256) }
        #expect(workers.count == 1 && workers.allSatisfy { $0.contains("\"nodes\"") && $0.contains("aarch64)") })
        #expect(files.values.count { $0.contains("nodeup".utf8.sha256) } == 1)
        return files
    }

    private func expectMixed(_ store: MemoryStore, controlPlane: String) async throws {
        let repository = ClusterRepository(store: store, keyringDirectory: nil)
        #expect(try await repository.downloadedArchitectures(of: "nodes") == [["arm64"]])
        #expect(try await repository.downloadedArchitectures(of: controlPlane) == [["amd64"]])
    }

    @Test func instanceTypesTellTheirArchitecture() {
        for name in ["a1", "t4g", "m7g", "c6gn", "im4gn", "is4gen", "x2gd", "g5g", "hpc7g", "p6e-gb200"] {
            #expect(Architecture(ofInstanceType: name + ".large") == .arm64)
        }
        for name in ["t3a", "g4dn", "g5", "gr6", "m7i-flex", "u-6tb1", "p6-b200", "inf2"] {
            #expect(Architecture(ofInstanceType: name + ".large") == .amd64)
        }
    }

    @Test(.tier(.aws)) func aws() async throws {
        try await AWSBench.run { bench in
            let (controlPlane, image) = ("control-plane-us-east-1c", "ami-00000000000000023")
            try await bench.succeed("create cluster --zones us-east-1c --node-size m7g.large")
            let text = try await terraform { try await bench.succeed($0) }["kubernetes.tf"] ?? ""
            #expect(text.contains(image) && text.contains("ami-00000000000000003"))
            try await bench.converge()
            try await expectMixed(bench.store, controlPlane: controlPlane)

            let policy = "role: Node\n  mixedInstancesPolicy: {instances: [m6g.large, m5.large]}"
            let mixed = try await bench.edit("ig nodes", "role: Node", policy).exited(1).notes
            #expect(mixed.contains("spec.mixedInstancesPolicy.instances[1]: m5.large is not for arm64"))
            try await bench.succeed("set ig \(controlPlane) spec.machineType=m7g.large")
            await bench.run("update cluster").expectRefusal("such as 136693071363/debian-13-arm64-*")

            // The running control plane keeps its files, and the pattern matches the images of both.
            try await bench.succeed("set ig \(controlPlane) spec.image=136693071363/debian-13-*")
            #expect(try await bench.succeed("update cluster").contains(image))
            try await bench.converge()
            let repository = ClusterRepository(store: bench.store, keyringDirectory: nil)
            #expect(try await repository.downloadedArchitectures(of: controlPlane) == [["arm64"], ["amd64"]])
        }
    }

    @Test(.tier(.gce)) func gceWithTerraform() async throws {
        try await GCEBench.run { bench in
            try await bench.world.run("create cluster \(GCEBench.place) --node-size t2a-standard-2")
            let text = try await terraform { try await bench.world.run($0) }.values.joined()
            #expect(["noble-arm64", "noble-amd64", "arch=arm64"].allSatisfy { text.contains($0) })
        }
    }

    @Test(.tier(.gce)) func gce() async throws {
        try await GCEBench.run { bench in
            try await bench.create("--node-size t2a-standard-2")
            try await expectMixed(bench.world.store, controlPlane: "control-plane-us-central1-a")
            for (name, template) in try await bench.all("instanceTemplates") {
                let text = String(decoding: try template.encoded(), as: UTF8.self)
                #expect(text.contains(name.hasPrefix("nodes") ? "noble-arm64" : "noble-amd64"))
            }
            let added = "create ig more --dry-run -o yaml --set spec.machineType=t2a-standard-2"
            #expect(try await bench.world.run(added).contains("-arm64"))
            #expect(try await bench.world.run(added + " --set spec.image=own-amd64").contains("image: own-amd64"))
            try await bench.world.run("set ig nodes spec.machineType=e2-medium")
            #expect(
                await bench.world.refusal(of: "update cluster").contains("spec.machineType: e2-medium is for amd64")
            )
        }
    }

    @Test(.tier(.tickets)) func openStack() async throws {
        try await TicketBench.run(.openStack) { bench in
            try await bench.create("--node-image debian-12-ampere")
            #expect(try await bench.repository.downloadedArchitectures(of: "nodes") == [["arm64"]])
            for name in try await bench.machines() {
                #expect(try await bench.machine(name).userData.contains("aarch64)") == name.hasPrefix("nodes"))
            }
            try await bench.world.run("set ig nodes spec.image=raspios")
            #expect(await bench.world.refusal(of: "update cluster").contains("spec.image: raspios is for armv7l"))
            let annotation = "metadata.annotations.kopslite.io/architectures=amd64"
            try await bench.world.run("set ig nodes spec.image=debian-12-ampere \(annotation)")
            #expect(await bench.world.refusal(of: "update cluster").contains("is for aarch64, which metadata"))
        }
    }
}
