// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import StateStore
import TestSupport
import Testing

@testable import CloudObjects
@testable import ClusterState
@testable import CommandTesting
@testable import GCEMachine
@testable import GCEProvider
@testable import KopsLite

/// Compares the Terraform that is written for kops' own test clusters with what kops writes for them.
@Suite(.tier(.gce))
struct GCETerraformTests {
    private static let corpus = ProcessInfo.processInfo.environment["KOPS_CORPUS"].map { "\($0)/../terraform" }

    /// What only kops writes, by the start of `TYPE.NAME`, with the reasons.
    private static let onlyKops = [
        "update signs and writes the state itself": ["aws_s3_object."],
        "workers are admitted through the store": [
            "google_compute_firewall.kops-controller-", "google_compute_forwarding_rule.kops-controller-",
        ],
        "a binding would evict the other members of its role": ["google_project_iam_binding."],
    ]

    /// What only kopslite writes, all of it for the least privilege.
    private static let onlyOurs = [
        "google_project_iam_custom_role.", "google_project_iam_member.", "google_storage_bucket_iam_member.",
        "google_service_account_iam_member.",
        "google_secret_manager_secret_iam_member.",
    ]

    @Test(
        .enabled(if: corpus != nil, Corpus.remedy),
        arguments: ["minimal_gce", "minimal_gce_dns-none", "minimal_gce_private", "ha_gce"]
    )
    func kindsNamesAndOutputsAreThoseOfKops(example: String) async throws {
        let (folder, out) = ("\(Self.corpus ?? "")/\(example)", NSTemporaryDirectory() + "terraform-\(UUID())")
        defer { try? FileManager.default.removeItem(atPath: out) }
        try await GCEBench.run { bench in
            // Add-ons are not what is compared, and one example has a taint that Kubernetes would refuse.
            let specs = try String(contentsOfFile: "\(folder)/in-v1alpha2.yaml", encoding: .utf8).replacing(
                "  clusterAutoscaler:\n    enabled: true\n",
                with: ""
            )
            .replacing("a=b:c", with: "a=b:NoSchedule")
            .replacing("\n  channel:", with: "\n  assets: {fileRepository: \(RepositoryHTTP.url)}\n  channel:")
            let name = try #require(specs.firstMatch(of: /\n  name: (\S+)/)).1
            let file = DefaultAddons.leavingOut(of: "us-central1-a", inFile: specs)
            try await bench.world.run("create -f kops.yaml", input: file)
            try await bench.world.run("update cluster \(name) --target terraform --out \(out) --yes")
            #expect(
                try await bench.world.run("update cluster \(name) --target terraform --out \(out)")
                    == GCEBench.unchanged
            )
            #expect(try await bench.objects().keys.allSatisfy { $0.contains("/secrets/") })
        }
        let (theirs, ours) = (try Self.names(in: folder), try Self.names(in: out))
        #expect(theirs.intersection(ours).count > 24)
        #expect(
            theirs.subtracting(ours).filter { name in !Self.onlyKops.values.joined().contains(where: name.hasPrefix) }
                == []
        )
        #expect(ours.subtracting(theirs).filter { name in !Self.onlyOurs.contains(where: name.hasPrefix) } == [])
    }

    /// The resources and outputs, and the names in the cloud that differ from those of their resources.
    private static func names(in folder: String) throws -> Set<String> {
        let text = try String(contentsOfFile: "\(folder)/kubernetes.tf", encoding: .utf8)
        let blocks = text.matches(of: #/\n(?:resource "(\w+)"|output) "([^"]+)"/#).map { "\($0.1 ?? "output").\($0.2)" }
        return Set(blocks + text.matches(of: #/\n  (account_id|name_prefix) += "([^"]+)"/#).map { "\($0.1).\($0.2)" })
    }
}
