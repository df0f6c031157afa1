// SPDX-License-Identifier: Apache-2.0
import AWSMachine
import ClusterAPI

extension RouteSpec {
    /// What a route can lead to, by the start of its ID.
    enum Kind: String, Sendable, CaseIterable {
        case peering = "pcx"
        case transit = "tgw"
        case nat
        case internet = "igw"
        case egressOnly = "eigw"
        case instance = "i"

        init?(ofID id: String) {
            guard let kind = Self.allCases.first(where: { AWSNames.isID(id, of: $0.rawValue) }) else { return nil }
            self = kind
        }
    }
}
