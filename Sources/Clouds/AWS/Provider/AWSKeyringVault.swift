// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import CloudClients
import Clouds
import ClusterAPI
import Core
import FoundationEssentials
import ObjectStores
import StateStore

/// A keyring in Secrets Manager, in the caller's account and the region of the state store's bucket.
///
/// It has none of the cluster's tags, because it outlives the cluster.
struct AWSKeyringVault: CloudVault {
    private static let current: JSONValue = "AWSCURRENT"

    private var name: String
    private let names: AWSNames
    private let bucket: S3Store
    private let context: StoreContext
    private let clients = Memo<AWSClient>()

    /// Returns `nil` unless the store is in S3 itself, or in something that stands in for all of AWS.
    init?(of cluster: String, beside store: any StateStore, _ context: StoreContext) {
        guard let location = BucketLocation(url: store.url),
            let bucket = (store as? MergedPrefixStore)?.base as? S3Store,
            !store.url.contains("endpoint=") || store.url.contains(".amazonaws.com")
                || context.variable("AWS_ENDPOINT_URL_SECRETS_MANAGER", "AWS_ENDPOINT_URL") != nil
        else { return nil }
        name = "kopslite-keyring/\(location.digest)/\(cluster)"
        names = AWSNames(cluster)
        self.bucket = bucket
        self.context = context
    }

    func sibling(_ suffix: String) -> any CloudVault {
        var sibling = self
        sibling.name += "/\(suffix)"
        return sibling
    }

    func place() async throws -> String { "the secret \(name) of Secrets Manager in \(try await client().region)" }

    func readCommand() async throws -> String {
        "aws secretsmanager get-secret-value --region \(try await client().region) --secret-id \(name)"
            + " --version-stage AWSCURRENT --query SecretString --output text"
    }

    func read() async throws -> VaultEntry? {
        let found: JSONValue?
        do {
            found = try await client().unlessAbsent {
                try await $0.secrets("GetSecretValue", ["SecretId": .string(name), "VersionStage": Self.current])
            }
        } catch let failure as Failure where failure.code == "aws-deleting" {
            return nil
        }
        return found.map {
            VaultEntry(bytes: Array(($0["SecretString"]?.string ?? "").utf8), version: $0["VersionId"]?.string ?? "")
        }
    }

    /// The label of the current version moves only from the version that the call names.
    func write(_ bytes: [UInt8], replacing entry: VaultEntry?) async throws -> Bool {
        let client = try await client()
        let former = if let entry { entry } else { try await create(with: client) }
        guard entry != nil || former.isEmpty else { return false }
        let id = JSONValue.string(name)
        if former.isEmpty {
            try await client.secrets("PutResourcePolicy", ["SecretId": id, "ResourcePolicy": .string(policy.line)])
        }
        let version = UUID().uuidString
        let value: JSONValue = [
            "SecretId": id, "SecretString": .string(String(decoding: bytes, as: UTF8.self)),
            "ClientRequestToken": .string(version), "VersionStages": ["KOPSLITE_NEWEST"],
        ]
        try await client.secrets("PutSecretValue", value)
        let move: JSONValue = [
            "SecretId": id, "VersionStage": Self.current, "MoveToVersionId": .string(version),
            "RemoveFromVersionId": .string(former.version),
        ]
        do {
            try await client.secrets("UpdateSecretVersionStage", move)
            return true
        } catch let failure as Failure {
            // The call may have been repeated after it had worked.
            let now = try await read()?.version
            if now == former.version { throw failure }
            return now == version
        }
    }

    func remove() async throws {
        try await client().secrets("DeleteSecret", ["SecretId": .string(name), "ForceDeleteWithoutRecovery": true])
    }

    /// Creates the secret without the keyring, which must not be there before the policy.
    private func create(with client: AWSClient) async throws -> VaultEntry {
        let version = UUID().uuidString
        let secret: JSONValue = [
            "Name": .string(name), "Description": .string("The operators' keyring of \(names.cluster)"),
            "SecretString": .string(String(decoding: VaultEntry.placeholder, as: UTF8.self)),
            "ClientRequestToken": .string(version),
        ]
        var attempts = 30
        while true {
            do {
                try await client.secrets("CreateSecret", secret)
                return VaultEntry(bytes: VaultEntry.placeholder, version: version)
            } catch let failure as Failure where failure.code == "aws-deleting" && attempts > 0 {
                // The name of a deleted secret stays taken for some seconds.
                attempts -= 1
                try await client.clock.sleep(for: .seconds(1))
            } catch let failure as Failure {
                guard let found = try await read() else { throw failure }
                return found
            }
        }
    }

    /// A denial here overrules whatever the roles' own policies allow.
    private var policy: JSONValue {
        let roles = InstanceRole.allCases.map { JSONValue.string("arn:aws:iam::*:role/\(names.iamRole($0))") }
        let statement: JSONValue = [
            "Effect": "Deny", "Principal": "*", "Action": "secretsmanager:*", "Resource": "*",
            "Condition": ["ArnLike": ["aws:PrincipalArn": .array(roles)]],
        ]
        return ["Version": "2012-10-17", "Statement": [statement]]
    }

    private func client() async throws -> AWSClient {
        try await clients.value {
            var client = AWSClient(region: try await bucket.bucketRegion(), context: context)
            client.attempts = 4
            return client
        }
    }
}
