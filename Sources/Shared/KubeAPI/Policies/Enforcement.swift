// SPDX-License-Identifier: Apache-2.0
package import Core

/// What a machine says of its enforcement of NetworkPolicies, in an annotation of its Node.
///
/// One whose nodeup is older, or has not been told to enforce them, has none.
package enum Enforcement: Equatable, Sendable, CustomStringConvertible {
    /// It is able to, and no policy has been published.
    case idle
    /// Its table holds what has been published.
    case enforcing
    /// It has no `nft`, for example.
    case failed(String)

    package static let annotation = "kopslite.io/network-policies"

    package init?(of node: JSONValue) {
        guard let text = node.annotation(Self.annotation) else { return nil }
        self = [.idle, .enforcing].first { $0.description == text } ?? .failed(text)
    }

    package var description: String {
        switch self {
        case .idle: "idle"
        case .enforcing: "enforcing"
        case .failed(let reason): reason
        }
    }
}
