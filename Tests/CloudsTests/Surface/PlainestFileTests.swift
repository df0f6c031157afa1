// SPDX-License-Identifier: Apache-2.0
import Assets
import ClusterAPI
import Core
import NodeTesting
import StateStore
import TestSupport
import Testing

@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// A file that names neither a file repository nor a release of etcd leads to a plan, in every cloud and for every minor release.
struct PlainestFileTests {
    /// The oldest, the first with containerd and the newest, or all of them in a thorough run.
    private static let minors = KubernetesVersion.supportedMinors.filter {
        Seeded.isThorough || [20, 24, KubernetesVersion.supportedMinors.upperBound].contains($0)
    }

    /// Takes the options without which `create cluster` cannot describe a cluster there.
    private static func check(in world: CloudWorld, _ options: String) async throws {
        let shown = try await world.run("create cluster \(options) --dry-run -o yaml")
        let needed = ["cloudProvider", "subnets", "networkCIDR", "project", "cloudConfig", "api"]
        for minor in KubernetesVersion.supportedMinors {
            let documents = try YamlDocument.all(in: shown, file: "f").map(\.value).map { document in
                guard document["kind"] == "Cluster" else { return document }
                var plain = document
                plain["spec"] = .object((document["spec"]?.object ?? [:]).filter { needed.contains($0.key) })
                for driver in ["awsEBSCSIDriver", "gcpPDCSIDriver"] { plain["spec"]?["cloudConfig"]?[driver] = nil }
                plain["spec"]?["kubernetesVersion"] = .string("1.\(minor).2")
                plain["spec"]?["etcdClusters"] = .array(
                    (document["spec"]?["etcdClusters"]?.array ?? []).map {
                        ["name": $0["name"] ?? "", "etcdMembers": $0["etcdMembers"] ?? []]
                    }
                )
                // The add-ons' own files are not at hand.
                plain["spec"]?["addonOverrides"] = .array(
                    ["aws-cloud-controller", "aws-ebs-csi-driver", "gce-cloud-controller", "gce-pd-csi-driver"]
                        .map { ["name": .string($0), "managed": false] }
                )
                return plain
            }
            var world = world
            world.store = MemoryStore(url: world.store.url)
            world.variables["KOPSLITE_RELEASES"] = AssetCatalogue.releaseSite
            try await world.run("create -f f", input: YamlText.documents(documents))
            if minors.contains(minor) {
                #expect(try await world.run("update cluster").contains("--expect-plan"), "1.\(minor)")
            }
        }
    }

    @Test(
        .tier(.integration),
        arguments: ["--cloud local --zones local-a", "--cloud metal --network-cidr 10.0.0.0/24"]
    )
    func withoutACloud(options: String) async throws {
        let world = CloudWorld(
            wire: CloudWire { _ in ("", false) },
            store: MemoryStore(url: "file:///state"),
            variables: [:]
        )
        try await Self.check(in: world, options)
    }

    @Test(.tier(.aws)) func aws() async throws {
        try await AWSBench.run { bench in
            let world = CloudWorld(
                wire: CloudWire { _ in ("", false) },
                store: bench.store,
                variables: bench.environment
            )
            try await Self.check(in: world, "--zones us-east-1a")
        }
    }

    @Test(.tier(.gce)) func gce() async throws {
        try await GCEBench.run { try await Self.check(in: $0.world, GCEBench.place) }
    }

    @Test(.tier(.tickets), arguments: TicketJudge.all) func withTickets(judge: TicketJudge) async throws {
        try await TicketBench.run(judge) { try await Self.check(in: $0.world, $0.options) }
    }
}
