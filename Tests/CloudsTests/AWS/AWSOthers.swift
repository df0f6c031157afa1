// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import HTTP
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// What other people and AWS itself do in the account.
extension AWSBench {
    static let unchanged = "No changes need to be applied\n"

    /// The tag by which controllers mark what they create for the cluster.
    static let owned = ["kubernetes.io/cluster/demo.example.com": "owned"]

    /// The resources of EC2 with a tag `Name`, such as `find("Subnet", "us-east-1a.demo.example.com")`.
    func find(_ kind: String, _ name: String) async throws -> [AWSAnswer] {
        let query: JSONValue = ["Filter": [["Name": "tag:Name", "Value": [.string(name)]]]]
        let set = kind == "SecurityGroup" ? "securityGroupInfo" : kind.prefix(1).lowercased() + kind.dropFirst() + "Set"
        return try await client.call(.ec2, "Describe\(kind)s", query).list(set)
    }

    func id(_ kind: String, _ name: String) async throws -> String {
        let field = kind == "SecurityGroup" ? "groupId" : kind.prefix(1).lowercased() + kind.dropFirst() + "Id"
        return try #require(await find(kind, name).first)[field]
    }

    func tag(_ id: String, _ tags: [String: String]) async throws {
        try await client.call(.ec2, "CreateTags", ["ResourceId": [.string(id)], "Tag": Tags(tags).list()])
    }

    /// Sets one of the switches that the server's usage lists.
    func set(_ name: String, to value: String) async throws {
        try #require(await CurlClient().send(HTTPRequest(url: "\(endpoint)/\(name)?\(value)")).status == 200)
    }

    /// Creates a volume in `us-east-1a`, and returns its ID.
    func createVolume(tags: [String: String]) async throws -> String {
        let id = try await client.call(.ec2, "CreateVolume", ["AvailabilityZone": "us-east-1a", "Size": 20])["volumeId"]
        try await tag(id, tags)
        return id
    }

    /// Creates a bucket, unless it exists, and lets everybody read it.
    func publicBucket(_ name: String) async throws {
        let statement =
            #"{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::\#(name)/*"}"#
        try await put("", at: name)
        try await put(#"{"Version": "2012-10-17", "Statement": [\#(statement)]}"#, at: "\(name)?policy")
    }

    func put(_ body: String, at path: String) async throws {
        let request = HTTPRequest(
            method: "PUT",
            url: "\(endpoint)/\(path)",
            headers: [(name: "content-type", value: "application/octet-stream")],
            body: Array(body.utf8)
        )
        try #require(await CurlClient().send(request).status < 300)
    }
}
