// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
import Core
import Foundation
package import StateStore

/// What a store with a ``ServerRecord`` keeps of a machine's token; deleting it revokes the token.
///
/// The token is derived from the keyring, so that enrolling a machine again does not lock out the one that runs.
package struct MachineToken: Codable, Sendable {
    private var format = StoredFormat.current
    package let role: InstanceRole
    package let sha256: String
    private let salt: String

    /// Returns `nil` if the bytes are not such a record.
    package init?(decoding bytes: [UInt8]) {
        guard let record = try? JSONDecoder().decode(Self.self, from: Data(bytes)) else { return nil }
        self = record
    }

    private init(role: InstanceRole, sha256: String, salt: String) {
        self.role = role
        self.sha256 = sha256
        self.salt = salt
    }

    /// The machine's token, which is recorded unless it has been.
    package static func issue(
        to machine: String,
        as role: InstanceRole,
        with keyring: Keyring,
        in store: any StateStore
    ) async throws -> String {
        let place = try ClusterLayout(clusterName: keyring.cluster).token(of: machine)
        let newest = try keyring.key(of: .admin)
        func token(_ salt: String, from key: ReaderKey) -> String {
            "\(machine).\(keyring.cluster)~\([UInt8](key.derivedKey(for: "store token \(machine) \(salt)")).hex)"
        }
        if let known = try await store.read(place).flatMap({ Self(decoding: $0.bytes) }), known.role == role,
            let same = newest.lineage.map({ token(known.salt, from: $0) }).first(where: {
                $0.utf8.sha256 == known.sha256
            })
        {
            return same
        }
        let salt = UUID().uuidString
        let fresh = token(salt, from: newest)
        try await store.write(
            encodeForStore(Self(role: role, sha256: fresh.utf8.sha256, salt: salt)),
            to: place,
            when: .always
        )
        return fresh
    }
}
