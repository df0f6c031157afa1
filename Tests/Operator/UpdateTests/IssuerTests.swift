// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
import PKI
import Testing

@testable import AWSProvider
@testable import ClusterAPI
@testable import ClusterState
@testable import CommandTesting
@testable import Keys
@testable import NodeAPI
@testable import Update

/// The issuers of service account tokens, and the keys that they publish.
struct IssuerTests {
    private static let inner = "https://kubernetes.default.svc.cluster.local"
    private static let outer = "https://keys.s3.us-east-1.amazonaws.com/a"

    @Test("a store's issuer is where S3 serves it") func issuer() {
        #expect(DiscoveryLocation("s3://keys/a/")?.issuer(in: "us-east-1") == Self.outer)
        let dotted = DiscoveryLocation("s3://keys.example.com/a")?.issuer(in: "us-east-1")
        #expect(dotted == "https://s3.us-east-1.amazonaws.com/keys.example.com/a")
        for url in ["gs://keys/a", "s3://", "s3://keys/../a", "s3://keys/a?acl=private"] {
            #expect(DiscoveryLocation(url) == nil, "\(url)")
        }
    }

    @Test("the public issuer signs, and the internal one is still accepted") func flags() throws {
        let flags = try Self.cluster(store: "s3://keys/a").issuerFlags
        #expect(flags["service-account-issuer"] == "\(Self.outer)\n\(Self.inner)")
        #expect(flags["service-account-jwks-uri"] == "\(Self.outer)/openid/v1/jwks")
        let plain = try Self.cluster(store: nil).issuerFlags
        #expect(plain.isEmpty)
    }

    @Test("the issuer that has signed until now must still be accepted") func change() throws {
        let (with, without) = (try Self.cluster(store: "s3://keys/a"), try Self.cluster(store: nil))
        try IssuerCheck(of: with).refuseIssuerChange(from: [])
        try IssuerCheck(of: without).refuseIssuerChange(from: [Self.inner, Self.outer])
        #expect(throws: CommandFailure.self) {
            try IssuerCheck(of: without).refuseIssuerChange(from: [Self.outer, Self.inner])
        }
    }

    @Test("several control planes accept an issuer before one of them uses it") func severalControlPlanes() throws {
        let cluster = try Self.cluster(store: "s3://keys/a", controlPlanes: ["a", "b", "c"])
        try IssuerCheck(of: cluster).refuseIssuerChange(from: [Self.inner, Self.outer])
        #expect(throws: CommandFailure.self) { try IssuerCheck(of: cluster).refuseIssuerChange(from: []) }
    }

    @Test("tokens in use keep their issuer and their audience") func statedIssuerAndAudiences() throws {
        let cluster = try SampleSpecs.resolved(
            "kubeAPIServer: {serviceAccountIssuer: '\(Self.outer)', apiAudiences: [vault]}"
        )
        #expect(cluster.issuerFlags["service-account-issuer"] == "\(Self.outer)\n\(Self.inner)")
        #expect(cluster.issuerFlags["api-audiences"] == "vault,\(Self.outer),\(Self.inner)")
        try IssuerCheck(of: cluster).refuseIssuerChange(from: [])
        #expect(throws: CommandFailure.self) {
            try IssuerCheck(of: cluster).refuseIssuerChange(from: ["https://former.example.com", Self.inner])
        }
    }

    @Test("a web key has the public coordinates and nothing else") func webKey() throws {
        let pair = KeysetGenerator.bareKey(name: KeysetName.serviceAccount).pairs[0]
        let key = try pair.webKey()
        let members: [String] = (key.object ?? [:]).keys.sorted()
        #expect(members == ["alg", "crv", "kid", "kty", "use", "x", "y"])
        #expect(key["kid"]?.string == pair.tokenKeyID)
        #expect(key["x"]?.string?.count == 43)
        #expect(key["y"]?.string?.count == 43)
    }

    @Test("an older copy of a lost keyset does not bring a distrusted key back") func olderCopy() {
        let pairs: [Keyset.Pair] = ["stolen", "good"].map { Keyset.Pair(id: $0, certificate: "") }
        var copy = Keyset(name: KeysetName.serviceAccount, primary: "stolen", pairs: pairs)
        copy.revision = 1
        let older = copy.raised(to: 3, trustedByMachines: ["good"])
        let trusted: [String] = older.trustedPairs.map(\.id)
        #expect(trusted == ["good"])
        #expect(older.revision == 3)
        #expect(copy.raised(to: 1, trustedByMachines: []) == copy)
    }

    private static func cluster(store: String?, controlPlanes: [String] = ["a"]) throws -> ResolvedCluster {
        var document = SampleSpecs.base(in: AWSProvider())
        let members: [JSONValue] = controlPlanes.map { ["name": .string($0), "instanceGroup": .string($0)] }
        document = SampleSpecs.setting(["spec", "kubernetesVersion"], to: "1.22.17", in: document)
        document = SampleSpecs.setting(
            ["spec", "etcdClusters", "[]", "etcdMembers"],
            to: .array(members),
            in: document
        )
        if let store {
            let path = ["spec", "serviceAccountIssuerDiscovery", "discoveryStore"]
            document = SampleSpecs.setting(path, to: .string(store), in: document)
        }
        let groups: [JSONValue] = controlPlanes.map {
            SampleSpecs.setting(["metadata", "name"], to: .string($0), in: SampleSpecs.groups[0])
        }
        return try ResolvedCluster(
            Cluster(document: document),
            groups: (groups + [SampleSpecs.groups[1]]).map { try InstanceGroup(document: $0) },
            store: "file:///store"
        )
    }
}
