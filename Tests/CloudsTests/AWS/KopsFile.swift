// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import StateStore
import Testing

@testable import AWSMachine
@testable import ClusterState
@testable import CommandTesting
@testable import KopsLite

/// One of kops' test files, whose region, images, machine types and IDs exist only in kops' own fakes.
struct KopsFile {
    private var text: String
    private let bench: AWSBench

    init(_ text: String, bench: AWSBench) {
        self.bench = bench
        self.text = text.replacing("memfs:", with: "s3:").replacing("us-test-1", with: "us-east-1").replacing(
            "aws-test",
            with: "aws"
        )
        .replacing(/(?m)^  image: \S+/, with: "  image: 136693071363/debian-13-amd64-*")
        .replacing(/machineType: \S+/, with: "machineType: t3.medium")
        // No VPC is larger than a /16.
        if text.contains("10.10.0.0/24") {
            self.text = self.text.replacing("10.0.0.0/12", with: "10.10.0.0/16").replacing("10.11.0.", with: "10.10.1.")
        }
    }

    /// The file with what moto has, after all that it names has been created there.
    ///
    /// An add-on whose files are not at hand is left to the operator, so that only its needs are planned.
    func forMoto(mirror: String) async throws -> (cluster: String, yaml: String) {
        var documents = try YamlDocument.all(in: text, file: "kops.yaml").map(\.value)
        let place = try #require(documents.firstIndex { $0["kind"] == "Cluster" })
        let spec = try #require(documents[place]["spec"])
        documents[place]["spec"]?["assets"] = ["mirrors": [.string(mirror)]]
        documents[place]["spec"]?["addonOverrides"] = .array(
            AddonCorpus.missing.map { ["name": .string($0), "managed": false] }
        )
        if spec["addons"] != nil {
            let manifest = "\(mirror)/own.yaml"
            try "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}".write(
                to: #require(URL(string: manifest)),
                atomically: false,
                encoding: .utf8
            )
            documents[place]["spec"]?["addons"] = [["manifest": .string(manifest)]]
        }
        let ids = try await borrowed(by: spec)
        // In one pass, since a new ID may begin with an old one, such as `subnet-1`.
        let yaml = try YamlText.documents(documents).replacing(/(?:vpc|subnet|sg|eipalloc|nat)-\w+/) { match in
            ids[String(match.output)] ?? String(match.output)
        }
        return (documents[place]["metadata"]?["name"]?.string ?? "", yaml)
    }

    private func create(_ action: String, _ parameters: JSONValue) async throws -> AWSAnswer {
        try await bench.client.call(.ec2, action, parameters)
    }

    /// The IDs of what the cluster borrows, by those in the file.
    private func borrowed(by spec: JSONValue) async throws -> [String: String] {
        var ids: [String: String] = [:]
        let vpc = try await create(
            "CreateVpc",
            [
                "CidrBlock": spec["networkCIDR"]?.string?.hasSuffix("/16") == true
                    ? spec["networkCIDR"] ?? "" : "172.20.0.0/16"
            ]
        )["vpc", "vpcId"]
        let gateway = try await create("CreateInternetGateway", [:])["internetGateway", "internetGatewayId"]
        _ = try await create("AttachInternetGateway", ["InternetGatewayId": .string(gateway), "VpcId": .string(vpc)])
        _ = try await create("ModifyVpcAttribute", ["VpcId": .string(vpc), "EnableDnsHostnames": ["Value": true]])
        if let id = spec["networkID"]?.string { ids[id] = vpc }
        for subnet in spec["subnets"]?.array ?? [] {
            guard let id = subnet["id"]?.string, let cidr = subnet["cidr"], let zone = subnet["zone"] else { continue }
            ids[id] = try await create(
                "CreateSubnet",
                ["VpcId": .string(vpc), "CidrBlock": cidr, "AvailabilityZone": zone]
            )["subnet", "subnetId"]
        }
        for id in Set(text.matches(of: /\b(?:sg|eipalloc|nat)-\w+/).map { String($0.output) }) {
            if id.hasPrefix("sg") {
                ids[id] = try await create(
                    "CreateSecurityGroup",
                    ["VpcId": .string(vpc), "GroupName": .string("old-\(id)"), "GroupDescription": "a"]
                )["groupId"]
            } else if id.hasPrefix("eip") {
                ids[id] = try await create("AllocateAddress", ["Domain": "vpc"])["allocationId"]
            } else {
                let subnet = try await create("CreateSubnet", ["VpcId": .string(vpc), "CidrBlock": "172.20.255.0/24"])[
                    "subnet",
                    "subnetId"
                ]
                ids[id] = try await create("CreateNatGateway", ["SubnetId": .string(subnet)])[
                    "natGateway",
                    "natGatewayId"
                ]
            }
        }
        if let zone = spec["dnsZone"]?.string {
            _ = try await bench.createHostedZone(
                zone,
                privateTo: spec["topology"]?["dns"]?["type"] == "Private" ? vpc : nil
            )
        }
        return ids
    }
}
