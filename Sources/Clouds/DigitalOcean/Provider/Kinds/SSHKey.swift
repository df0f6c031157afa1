// SPDX-License-Identifier: Apache-2.0
import CloudClients
import CloudObjects
import Clouds
import ClusterAPI
import Core

/// The public key for SSH logins, by its fingerprint; an account has each key only once.
enum SSHKey: DigitalOceanKind {
    static let path = "account/keys"
    static let schema = KindSchema("ssh-key", terraform: nil, [])

    static func list(in account: DigitalOceanAccount) async throws -> [Resource] {
        try await account.list("ssh_keys", path).compactMap { resource($0, in: account) }
    }

    static func resource(_ document: JSONValue, in account: DigitalOceanAccount) -> Resource? {
        found(
            document.text("fingerprint"),
            id: "\(document.number("id"))",
            document,
            isOwn: document.text("name") == "kubernetes.\(account.cluster)-\(document.text("fingerprint"))"
        )
    }
}
