// SPDX-License-Identifier: Apache-2.0
import ClusterState
import Core
import Foundation

/// The certificates that an ``AuthPlugin`` has issued for a cluster, so that kubectl seldom waits for the state store.
struct CredentialCache {
    /// A certificate is replaced this many seconds before it expires.
    private static let margin: TimeInterval = 60

    private let directory: String

    /// Returns `nil` without a home directory.
    init?(of cluster: String, environment: [String: String]) {
        guard let home = environment["HOME"], !home.isEmpty else { return nil }
        directory = "\(home)/.kube/cache/kopslite-authentication/\(cluster)"
    }

    /// The `ExecCredential` that was issued for a request, unless it is about to expire.
    func credential(for request: [String], at now: Date) -> JSONValue? {
        guard let bytes = try? file(for: request).read(), let credential = try? JSONValue(parsing: bytes),
            let text = credential["status"]?["expirationTimestamp"]?.string,
            let expiry = try? Date(text, strategy: .iso8601), expiry > now + Self.margin
        else { return nil }
        return credential
    }

    /// Without a cache, kubectl is only slower.
    func keep(_ credential: JSONValue, for request: [String]) {
        try? FileManager.default.createDirectory(
            atPath: directory,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
        try? file(for: request).write(credential.encoded(), isNew: false)
    }

    func clear() { try? FileManager.default.removeItem(atPath: directory) }

    private func file(for request: [String]) -> PrivateFile {
        PrivateFile("\(directory)/\(request.joined(separator: "\n").utf8.sha256.prefix(16))")
    }
}
