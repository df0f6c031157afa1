// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core
import Foundation
import HTTP
import ObjectStores
import Synchronization
import Testing

@testable import AWSMachine
@testable import AWSProvider
@testable import Clouds
@testable import CommandTesting

/// A discovery store whose bucket is not as it should be.
struct DiscoveryStoreTests {
    /// Serves signed requests only, or none at all.
    private final class ClosedBucket: HTTPClient {
        private let objects = Mutex<[String: [UInt8]]>([:])
        private let deniesAll: Bool

        init(deniesAll: Bool = false) { self.deniesAll = deniesAll }

        func bytes(at url: String) -> [UInt8]? { objects.withLock { $0[url] } }

        func send(_ request: HTTPRequest) async throws -> HTTPResponse {
            if request.url.hasPrefix("https://sts.") {
                let result = "<GetCallerIdentityResult><Account>123456789012</Account></GetCallerIdentityResult>"
                let xml = "<GetCallerIdentityResponse>\(result)</GetCallerIdentityResponse>"
                return HTTPResponse(status: 200, body: Array(xml.utf8))
            }
            let isSigned = request.headers.contains { $0.name.lowercased() == "authorization" }
            guard isSigned, !deniesAll, !request.headers.contains(where: { $0.name == "x-amz-acl" }) else {
                return HTTPResponse(status: 403)
            }
            if request.method == "PUT" { objects.withLock { $0[request.url] = request.body } }
            guard let body = bytes(at: request.url) else { return AWSWire.refusal(404, "NoSuchKey") }
            return HTTPResponse(status: 200, headers: [(name: "etag", value: "\"1\"")], body: body)
        }
    }

    private static let issuer = "https://keys.s3.us-east-1.amazonaws.com/a"
    private static let bytes: [UInt8] = Array("{}".utf8)

    @Test("a folder that is not public still loses its old keys, and only the documents are to be opened") func closed()
        async throws
    {
        let bucket = ClosedBucket()
        let failure = try await Self.failureOfUpdate(in: Self.account(bucket))
        #expect(bucket.bytes(at: "\(Self.issuer)/openid/v1/jwks") == Self.bytes)
        let hint: String = failure?.hint ?? ""
        #expect(hint.contains("arn:aws:s3:::keys/a/openid/v1/jwks"))
        #expect(!hint.contains("/*"))
    }

    @Test("the documents of others are not replaced, even if they are not public") func hiddenOwner() async throws {
        let bucket = ClosedBucket()
        let account = Self.account(bucket)
        let folder = try await account.publicFolder("s3://keys/a")
        try await folder.write(Self.bytes, to: DiscoveryStore.configurationName)
        let message: String = try await Self.failureOfUpdate(in: account)?.message ?? ""
        #expect(message.contains("has the documents of another cluster"))
        #expect(bucket.bytes(at: "\(Self.issuer)/openid/v1/jwks") == nil)
    }

    @Test("documents go where the issuer is, wherever the state store is") func endpoint() async throws {
        let bucket = ClosedBucket()
        let account = Self.account(bucket, environment: ["S3_ENDPOINT": "https://minio.example.com"])
        let folder = try await account.publicFolder("s3://keys/a")
        try await folder.write(Self.bytes, to: DiscoveryStore.keysName)
        #expect(bucket.bytes(at: "\(Self.issuer)/openid/v1/jwks") == Self.bytes)
    }

    @Test("a deletion that a lost bucket holds up says how to go on") func lostBucket() async throws {
        let (store, account) = (try Self.store([:]), Self.account(ClosedBucket(deniesAll: true)))
        let failure = await #expect(throws: Failure.self) { try await store.remove(in: account) }
        let hint: String = failure?.hint ?? ""
        #expect(hint.contains("remove the tag \(DiscoveryStore.tagPrefix)"))
    }

    /// Writes to a folder that the cluster has used before, and in which the public sees nothing.
    private static func failureOfUpdate(in account: AWSAccount) async throws -> Failure? {
        let wanted = try store([DiscoveryStore.configurationName: bytes, DiscoveryStore.keysName: bytes])
        let found = try store([:])
        return await #expect(throws: Failure.self) { try await wanted.put([], over: found, in: account) }
    }

    private static func store(_ documents: [String: [UInt8]]) throws -> DiscoveryStore {
        let location = try #require(DiscoveryLocation("s3://keys/a"))
        return DiscoveryStore(location: location, secret: "keys", documents: documents)
    }

    private static func account(_ bucket: ClosedBucket, environment: [String: String] = [:]) -> AWSAccount {
        var environment = environment
        environment["AWS_ACCESS_KEY_ID"] = "testing"
        environment["AWS_SECRET_ACCESS_KEY"] = "testing"
        let context = StoreContext(http: bucket, environment: environment, clock: TestClock())
        return AWSAccount(client: AWSClient(region: "us-east-1", context: context), cluster: "demo")
    }
}
