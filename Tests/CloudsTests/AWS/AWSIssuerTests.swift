// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import PKI
import StateStore
import TestSupport
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import ClusterState
@testable import CommandTesting
@testable import Keys

/// Discovery stores and their providers in IAM, against moto.
@Suite(.tier(.aws))
struct AWSIssuerTests {
    private static let name = "demo.example.com"
    private static let account = "123456789012"
    private static let discovery = "spec.serviceAccountIssuerDiscovery"
    private static let issuers = "spec.kubeAPIServer.additionalServiceAccountIssuers"
    private static let host = "keys.s3.us-east-1.amazonaws.com"

    @Test("keys are published before they sign, and a former issuer stays while it is accepted") func life()
        async throws
    {
        try await AWSBench.run { bench in
            let before = try await bench.left()
            try await Self.createCluster(bench)
            try await bench.publicBucket("keys")
            try await bench.lintTemplate()
            try await bench.converge()
            try await bench.succeed("set cluster \(Self.discovery).additionalAudiences=sts.amazonaws.com")
            try await bench.converge()
            try await Self.rotate(bench)

            try await bench.succeed("set cluster \(Self.discovery).discoveryStore=s3://keys/b")
            let refused = await bench.run("update cluster --yes").exited(1)
            #expect(refused.notes.contains("from the issuer https://\(Self.host)/a"), "\(refused.text)")
            try await bench.succeed("set cluster \(Self.issuers)=https://\(Self.host)/a")
            try await bench.converge()
            #expect(try await Self.providers(bench) == ["a", "b"])
            #expect(try await Self.keyIDs(in: "a", bench).count == 2)

            try await bench.succeed("unset cluster \(Self.issuers)")
            try await bench.converge()
            #expect(try await Self.providers(bench) == ["b"])
            #expect(try await Self.keyIDs(in: "a", bench).isEmpty)

            try await bench.succeed("delete cluster --yes")
            #expect(try await Self.keyIDs(in: "b", bench).isEmpty)
            #expect(try await bench.left() == before)
        }
    }

    @Test("the documents and providers of others are neither replaced nor deleted") func others() async throws {
        try await AWSBench.run { bench in
            try await Self.createCluster(bench)
            try await Self.expectRefusalOfForeignBucket(bench)
            let folder = try PublicFolder("s3://keys/a", owner: Self.account, client: bench.client)
            let theirs = Array("{}".utf8)
            try await folder.write(theirs, to: DiscoveryStore.keysName)
            try await Self.expectRefusal("has the documents of another cluster", bench)
            try await folder.remove(DiscoveryStore.keysName)

            try await bench.client.call(.iam, "CreateOpenIDConnectProvider", ["Url": .string("https://\(Self.host)/a")])
            try await Self.expectRefusal("somebody else has created a provider", bench)
            try await bench.succeed("unset cluster \(Self.discovery).enableAWSOIDCProvider")
            // The bucket has no policy yet, so the documents are public by their ACLs.
            try await bench.converge()
            try await bench.publicBucket("keys")
            try await bench.converge()
            // Whoever takes over the bucket's name can serve the same documents.
            try await Self.expectRefusalOfForeignBucket(bench)

            try await folder.write(theirs, to: DiscoveryStore.configurationName)
            try await Self.expectRefusal("has the documents of another cluster", bench)
            try await bench.succeed("delete cluster --yes")
            #expect(try await folder.read(DiscoveryStore.configurationName) == theirs)
            #expect(try await Self.providers(bench) == ["a"])
        }
    }

    private static func rotate(_ bench: AWSBench) async throws {
        try await bench.succeed("create keypair service-account --force")
        try await bench.succeed("update cluster --target store --yes")
        let repository = ClusterRepository(store: bench.store)
        let cluster = try await repository.resolved(name)
        let change = KeysetChange(KeysetName.serviceAccount, of: cluster, in: repository, now: bench.now)
        await #expect(throws: CommandFailure.self) { try await change.checkDiscoveryStore(nil, bench) }
        try await bench.converge()
        try await change.checkDiscoveryStore(nil, bench)
        let keyset = try await repository.secrets(of: name).keyset(KeysetName.serviceAccount).keyset
        let expected = Set(keyset.pairs.compactMap(\.tokenKeyID))
        #expect(try await keyIDs(in: "a", bench) == expected)
    }

    private static func createCluster(_ bench: AWSBench) async throws {
        try await bench.put("", at: "keys")
        try await bench.succeed("create cluster --zones us-east-1a")
        try await bench.succeed("set cluster \(discovery).discoveryStore=s3://keys/a")
        try await bench.succeed("set cluster \(discovery).enableAWSOIDCProvider=true")
    }

    private static func expectRefusal(_ words: String, _ bench: AWSBench) async throws {
        let refused = await bench.run("update cluster --yes")
        #expect(refused.code != 0 && refused.notes.contains(words), "\(refused.text)")
    }

    private static func expectRefusalOfForeignBucket(_ bench: AWSBench) async throws {
        _ = try await CurlClient().send(HTTPRequest(url: "\(bench.endpoint)/owner?210987654321"))
        _ = bench.wire.takeCalls()
        try await expectRefusal("use a bucket of the account \(account)", bench)
        #expect(bench.wire.takeCalls().filter(AWSWire.isWrite) == [])
        _ = try await CurlClient().send(HTTPRequest(url: "\(bench.endpoint)/owner?\(account)"))
    }

    private static func keyIDs(in folder: String, _ bench: AWSBench) async throws -> Set<String> {
        let location = try #require(DiscoveryLocation("s3://keys/\(folder)"))
        return try await DiscoveryStore.at(location, in: AWSAccount(client: bench.client, cluster: name)).keyIDs
    }

    /// The folders for which IAM has a provider.
    private static func providers(_ bench: AWSBench) async throws -> [String] {
        try await bench.left().filter { $0.contains(":oidc-provider/") }.map { String($0.suffix(1)) }.sorted()
    }
}
