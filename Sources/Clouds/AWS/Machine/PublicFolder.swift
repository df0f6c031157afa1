// SPDX-License-Identifier: Apache-2.0
import Core
import HTTP
import ObjectStores
import StateStore

/// A folder in a bucket of the client's region, which is written with credentials and read without.
package struct PublicFolder: Sendable {
    private static let backoff = Backoff(first: .seconds(1), longest: .seconds(2))

    private let client: AWSClient
    private let url: String
    private let owner: String
    private let store: S3Store
    private let context: StoreContext

    /// Takes a URL such as `s3://bucket/path`, and the account whose bucket it has to be for any call with credentials.
    package init(_ url: String, owner: String, client: AWSClient) throws {
        self.client = client
        self.url = url
        self.owner = owner
        // S3_ENDPOINT leads to another service, while IAM would trust whoever has the bucket's name at Amazon.
        var context = client.context
        context.environment["S3_ENDPOINT"] = nil
        self.context = context
        store = try S3Store(url: "\(url)?region=\(client.region)", owner: owner, context: context)
    }

    /// What anybody gets for a name; `nil` if it is missing or private, which S3 does not tell apart.
    package func read(_ name: String) async throws -> [UInt8]? {
        let address = store.address(of: try StoreKey(name), in: client.region)
        return try await Self.backoff.retry(attempts: 3, on: client.clock) { _ -> [UInt8]? in
            var reason = ""
            do {
                let response = try await client.context.http.send(HTTPRequest(url: address))
                if response.status == 200 { return response.body }
                if response.status < 500, response.status != 429 { return nil }
                reason = "status \(response.status)"
            } catch let error as FetchError {
                reason = error.message
            }
            throw Failure(.transient, code: "aws-unavailable", "cannot read \(address): \(reason)", hint: "try again")
        }
    }

    /// What the operator gets for a name, public or not; `nil` if it is missing.
    package func stored(_ name: String) async throws -> [UInt8]? {
        try await explaining { try await store.read(StoreKey(name))?.bytes }
    }

    package func write(_ bytes: [UInt8], to name: String) async throws {
        try await explaining { _ = try await store.write(bytes, to: StoreKey(name), when: .always) }
    }

    /// Writes an object that anybody may read by its own ACL, which is how kops publishes in a bucket without a policy.
    package func writePublicly(_ bytes: [UInt8], to name: String) async throws {
        let open = try S3Store(url: "\(url)?region=\(client.region)&acl=public-read", owner: owner, context: context)
        try await explaining { _ = try await open.write(bytes, to: StoreKey(name), when: .always) }
    }

    package func remove(_ name: String) async throws {
        try await explaining { try await store.remove(StoreKey(name), when: .always) }
    }

    /// A store's own errors speak of the state store, and of options in its URL.
    private func explaining<Value>(_ call: () async throws -> Value) async throws -> Value {
        do {
            return try await call()
        } catch StoreError.refused(let refusal) {
            guard refusal.code.hasPrefix("bucket-") else {
                // S3 does not tell another owner from a missing permission.
                let condition = refusal.code == "store-denied" ? "use a bucket of the account \(owner), and " : ""
                let advice = condition + refusal.hint
                throw Failure(.permanent, code: "aws-refused", "\(url): \(refusal.reason)", hint: advice)
            }
            let hint = "use a bucket in \(client.region)"
            throw Failure(.permanent, code: "aws-bucket-missing", "there is no bucket for \(url)", hint: hint)
        } catch StoreError.unavailable(_, let reason) {
            throw Failure(.transient, code: "aws-unavailable", "\(url): \(reason)", hint: "try again")
        }
    }
}
