// SPDX-License-Identifier: Apache-2.0
import Core
import Foundation
package import StateStore

/// Says that kopslite has set up a store's server, which then takes the machines' tokens from the store itself.
///
/// - Shape: JSON, `kopslite-server.json` at the store's root.
package struct ServerRecord: Codable, Sendable, Equatable {
    package static let name = "kopslite-server.json"

    private var format = StoredFormat.current
    /// Where machines reach the store.
    package let url: String
    /// The server's own, in PEM.
    package let certificate: String

    package init(url: String, certificate: String) {
        self.url = url
        self.certificate = certificate
    }

    /// Returns `nil` for a store that is not served, or that somebody serves by hand.
    package init?(in store: any StateStore) async throws {
        guard ["file://", "https://"].contains(where: store.url.hasPrefix),
            let object = try await store.read(StoreKey(Self.name))
        else { return nil }
        try StoredFormat.check(object.bytes, of: Self.name)
        guard let record = try? JSONDecoder().decode(Self.self, from: Data(object.bytes)) else {
            throw StoreError.corrupt(key: Self.name, reason: "on its host, run kopslite toolbox store setup")
        }
        self = record
    }

    package func write(to store: any StateStore) async throws {
        try await store.write(encodeForStore(self), to: StoreKey(Self.name), when: .always)
    }

    /// The credentials file for a token.
    package func credentials(with token: String) -> String {
        "[\(url)]\ntoken = \(token)\nauthorities = \(Data(certificate.utf8).base64EncodedString())\n"
    }
}
