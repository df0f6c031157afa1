// SPDX-License-Identifier: Apache-2.0
import AWSProvider
import ClusterAPI
import Core
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite
@testable import Machines
@testable import Specs

@Suite("the age of containerd") struct RuntimeAgeTests {
    @Test(arguments: [
        ("containerd://1.6.20~ds1", 28, false), ("containerd://1.6.20~ds1", 34, true),
        ("containerd://1.6.39", 34, false), ("containerd://v1.6.39", 35, true), ("containerd://1.7.24~ds1", 35, false),
        ("containerd://1.7.24", 36, true), ("containerd://2.2.4-k3s1", 37, false), ("containerd://", 37, false),
        ("docker://1.0.0", 23, false),
    ])
    func reported(runtime: String, minor: Int, isOld: Bool) {
        let node: JSONValue = [
            "metadata": ["name": "a"], "status": ["nodeInfo": ["containerRuntimeVersion": .string(runtime)]],
        ]
        let warnings = RuntimeAge.warnings(ofNodes: [node], for: KubernetesVersion(major: 1, minor: minor, patch: 0))
        #expect(warnings.map(\.name) == (isOld ? ["a"] : []))
    }

    @Test(arguments: [("bookworm", true), ("trixie", false)])
    func updateAndUpgradeWarn(image: String, isOld: Bool) async throws {
        let bench = Bench()
        try await bench.succeed(
            "create cluster demo.example.com --image \(image) --kubernetes-version 1.34.3 --yes --file-repository"
                + " \(RepositoryHTTP.url)"
        )
        for line in ["update cluster", "upgrade cluster", "upgrade cluster --to 1.35"] {
            let result = await bench.run(line, "demo.example.com")
            #expect(result.code == 0 && result.notes.contains("has containerd") == isOld, "\(line): \(result.text)")
        }
    }

    @Test("new groups on AWS name Debian 13, and one that names no image keeps Debian 12") func images() {
        let draft = ClusterDraft(name: "demo.example.com", cloud: AWSProvider())
        var added = ClusterDraft.group(
            "more",
            SpecRole(.node),
            subnets: nil,
            in: draft.cluster,
            beside: [],
            among: .supported
        )
        for group in draft.groups + [added] { #expect(group.spec.image == "136693071363/debian-13-amd64-*") }
        added.spec.image = nil
        #expect(added.completed(in: draft.cluster).spec.image == "136693071363/debian-12-amd64-*")
    }
}
