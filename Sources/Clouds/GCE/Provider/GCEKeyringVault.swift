// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Clouds
import Core
import FoundationEssentials
import GCEMachine
import ObjectStores
import StateStore

/// A keyring in Secret Manager, in the project of the state store's bucket.
///
/// Adding a version takes no condition, so an annotation says which one counts.
struct GCEKeyringVault: CloudVault {
    private static let annotation = "kopslite.io.current"
    private static let lagAttempts = 30

    private var name: String
    private let bucket: String
    private let context: StoreContext
    private let tokens: GoogleTokens
    private let clients = Memo<GoogleClient>()

    /// Returns `nil` unless the store is in Cloud Storage itself, or something stands in for Secret Manager too.
    init?(of cluster: String, beside store: any StateStore, _ context: StoreContext) {
        guard let location = BucketLocation(url: store.url), location.scheme == "gs",
            !store.url.contains("endpoint=")
                || context.variable("CLOUDSDK_API_ENDPOINT_OVERRIDES_SECRETMANAGER") != nil
        else { return nil }
        // No cluster's name has an underscore.
        name = "kopslite-keyring_\(location.digest)_\(cluster.replacing(".", with: "_").prefix(200))"
        bucket = location.bucket
        self.context = context
        tokens = GoogleTokens(context)
    }

    func sibling(_ suffix: String) -> any CloudVault {
        var sibling = self
        sibling.name += "__\(suffix)"
        return sibling
    }

    func place() async throws -> String {
        "the secret \(name) of Secret Manager in the project \(try await client().project)"
    }

    func readCommand() async throws -> String {
        "gcloud secrets versions access latest --project \(try await client().project) --secret \(name)"
    }

    func read() async throws -> VaultEntry? {
        guard let version = try await secret().flatMap(Self.version) else { return nil }
        let answer = try await call("GET", "/versions/\(version):access")
        let payload = Data(base64Encoded: try answer.member("payload").text("data")) ?? Data()
        return VaultEntry(bytes: [UInt8](payload), version: version)
    }

    func write(_ bytes: [UInt8], replacing entry: VaultEntry?) async throws -> Bool {
        if entry == nil { try await create() }
        let payload: JSONValue = ["payload": ["data": .string(Data(bytes).base64EncodedString())]]
        let version = try await call("POST", ":addVersion", body: payload).text("name").resourceName
        if try await makeCurrent(version, replacing: entry) { return true }
        try await destroy(version)
        return false
    }

    /// Whoever reads the latest version by hand must not take one that has lost a race for the keyring.
    private func destroy(_ version: String) async throws {
        do {
            try await call("POST", "/versions/\(version):destroy", body: [:])
        } catch var failure as Failure {
            // A repeated call is refused.
            let found = try await unlessHidden { try await call("GET", "/versions/\(version)") }
            if found?.text("state") == "DESTROYED" { return }
            let project = try await client().project
            failure.hint =
                "another command has changed the keyring, and the unused version \(version) is left; run gcloud secrets"
                + " versions destroy \(version) --project \(project) --secret \(name), and then try again"
            throw failure
        }
    }

    private func makeCurrent(_ version: String, replacing entry: VaultEntry?) async throws -> Bool {
        let secret = try await secret(notBefore: entry)
        guard Self.version(of: secret) == entry?.version else { return false }
        var annotations = secret["annotations"] ?? [:]
        annotations[Self.annotation] = .string(version)
        let change: JSONValue = ["annotations": annotations, "etag": secret["etag"] ?? .null]
        do {
            try await call("PATCH", "", query: ["updateMask": "annotations"], body: change)
            return true
        } catch let failure as Failure {
            // The call may have been repeated after it had worked.
            let now = Self.version(of: try await self.secret(notBefore: entry))
            if now == entry?.version { throw failure }
            return now == version
        }
    }

    func remove() async throws { _ = try await unlessAbsent { try await call("DELETE", "") } }

    /// The keyring stays in the bucket's region, if that is a single one.
    private func create() async throws {
        let client = try await client()
        let regional: JSONValue = ["userManaged": ["replicas": [["location": .string(client.region)]]]]
        let body: JSONValue = ["replication": client.region.contains("-") ? regional : ["automatic": [:]]]
        do {
            let secrets = "projects/\(client.project)/secrets"
            try await client.call(.secrets, "POST", secrets, query: ["secretId": name], body: body)
        } catch let failure as Failure where failure.isCloudConflict {
            // The annotation decides between two who create it.
        }
    }

    private static func version(of secret: JSONValue) -> String? { secret["annotations"]?[annotation]?.string }

    /// The secret once it shows what is known to have been written; an earlier state would pass for a lost race.
    ///
    /// - Source: "Resource consistency" in Secret Manager's documentation: only a version by its number is consistent at once.
    private func secret(notBefore entry: VaultEntry?) async throws -> JSONValue {
        let known = entry.flatMap { Int($0.version) } ?? 0
        for _ in 0..<Self.lagAttempts {
            if let secret = try await secret(), Self.version(of: secret).flatMap({ Int($0) }) ?? 0 >= known {
                return secret
            }
            try await context.clock.sleep(for: .seconds(2))
        }
        throw Failure(
            .transient,
            code: "keyring-lags",
            "\(try await place()) still shows an earlier state after a minute, so the keyring is not changed",
            hint: "run the command again in a few minutes"
        )
    }

    private func secret() async throws -> JSONValue? {
        _ = try await client()
        return try await unlessAbsent { try await call("GET", "") }
    }

    @discardableResult
    private func call(
        _ method: String,
        _ rest: String,
        query: [String: String] = [:],
        body: JSONValue? = nil
    ) async throws -> JSONValue {
        let client = try await client()
        let path = "projects/\(client.project)/secrets/\(name)\(rest)"
        return try await client.call(.secrets, method, path, query: query, body: body)
    }

    private func client() async throws -> GoogleClient {
        try await clients.value {
            let found = try await client(in: "the bucket's project", "").call(.storage, "GET", "b/\(bucket)")
            return client(in: found.text("projectNumber"), found.text("location").lowercased())
        }
    }

    private func client(in project: String, _ region: String) -> GoogleClient {
        GoogleClient(project: project, region: region, context: context, tokens: tokens, attempts: 4)
    }
}
