// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import TestSupport
import Testing

@testable import AWSMachine
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// Compares the Terraform that is written for two of kops' own test clusters with what kops writes for them.
@Suite(.tier(.aws), .serialized) struct AWSTerraformCorpusTests {
    private static let corpus = ProcessInfo.processInfo.environment["KOPS_CORPUS"].map { "\($0)/../terraform" }

    /// What only kops writes, by the start of `TYPE.NAME`, with the reasons.
    private static let onlyKops: [String: [String]] = [
        "update signs and writes the state itself": ["aws_s3_object."],
        "kops' test passes a key that the file lacks": ["aws_key_pair."],
        "a cluster needs no hosted zone, and the file names none": ["aws_route53_record."],
        "no route for IPv6 without an ipv6CIDR": ["aws_route.route-__"],
        "other names": renamed,
    ]
    /// Rules differ as well, since etcd has other ports.
    private static let renamed = [
        "aws_route.", "aws_security_group_rule.", "aws_lb.", "aws_lb_listener.", "aws_route_table_association.",
        "aws_vpc_ipv4_cidr_block_association.", "aws_autoscaling_lifecycle_hook.",
    ]
    /// What only kopslite writes.
    private static let onlyOurs: [String: [String]] = [
        "workers read the state store themselves": ["aws_iam_role_policy.nodes-"],
        "no transit gateway can be attached to a VPC that is new": ["aws_eip.", "aws_nat_gateway."],
        "other names": renamed,
    ]

    /// The fields that kopslite refuses, or in which the files differ from a real cluster.
    private static let refused = [
        "authentication", "cloudControllerManager", "serviceOIDCProvider", "target", "kubeControllerManager",
        "kubeAPIServer", "kubeScheduler",
        "nodeTerminationHandler",
    ]

    @Test(.enabled(if: corpus != nil, Corpus.remedy), arguments: ["minimal-aws", "complex"])
    func kindsNamesAndOutputsAreThoseOfKops(example: String) async throws {
        let folder = "\(Self.corpus ?? "")/\(example)"
        let out = NSTemporaryDirectory() + "terraform-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: out) }
        try await AWSBench.run { bench in
            let specs = try Self.runnable(String(contentsOfFile: "\(folder)/in-v1alpha2.yaml", encoding: .utf8))
            let file = DefaultAddons.leavingOut(of: "us-east-1a", inFile: specs)
            try await bench.succeed("create -f kops.yaml", input: file)
            try await bench.succeed("update cluster \(example).example.com --target terraform --out \(out) --yes")
        }
        let (theirs, ours) = (try Self.names(in: folder), try Self.names(in: out))
        func unexplained(_ names: Set<String>, by reasons: [String: [String]]) -> [String] {
            names.filter { name in !reasons.values.joined().contains(where: name.hasPrefix) }.sorted()
        }
        #expect(theirs.intersection(ours).count > 30)
        #expect(unexplained(theirs.subtracting(ours), by: Self.onlyKops) == [])
        #expect(unexplained(ours.subtracting(theirs), by: Self.onlyOurs) == [])
    }

    private static func names(in folder: String) throws -> Set<String> {
        let text = try real(String(contentsOfFile: "\(folder)/kubernetes.tf", encoding: .utf8))
        let blocks = text.matches(of: #/\n(?:resource "(\w+)"|output) "([^"]+)"/#)
        return Set(blocks.map { "\($0.1 ?? "output").\($0.2)" })
    }

    /// kops' tests have a region and a partition of their own.
    private static func real(_ text: String) -> String {
        text.replacing("us-test-1a", with: "us-east-1b").replacing("us-test-1", with: "us-east-1").replacing(
            "aws-test",
            with: "aws"
        )
    }

    /// The specs with what moto and the test's file repository have.
    private static func runnable(_ text: String) throws -> String {
        let text = real(text).replacing(/image: \S+/, with: "image: 136693071363/debian-13-amd64-*")
            .replacing(/machineType: \S+/, with: "machineType: t3.medium").replacing(/\n *egress: tgw-\d+/, with: "")
            // AWS does not mix private ranges in a VPC.
            .replacing(" 10.1.", with: " 172.21.").replacing(" 10.2.", with: " 172.22.")
        let documents = try YamlDocument.all(in: text, file: "kops.yaml").map { document in
            var value = document.value
            guard value["kind"] == "Cluster" else { return value }
            for field in refused { value["spec"]?[field] = nil }
            value["spec"]?["kubernetesVersion"] = .string("\(KubernetesVersion.standard)")
            value["spec"]?["assets"] = ["fileRepository": .string(RepositoryHTTP.url)]
            let etcd = value["spec"]?["etcdClusters"]?.array ?? []
            value["spec"]?["etcdClusters"] = .array(
                etcd.map {
                    var each = $0
                    each["version"] = .string(VersionPolicy.recommendedEtcd)
                    return each
                }
            )
            return value
        }
        return try YamlText.documents(documents)
    }
}
