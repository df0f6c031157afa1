// SPDX-License-Identifier: Apache-2.0
package import CloudObjects

/// A cloud in which others create resources with a cluster's tags, such as the volumes of its claims.
package protocol SharedAccount: Cloud {
    /// The account that the credentials belong to.
    func account(for clusterName: String) async throws -> String

    /// Deletes a cluster, and returns a line for each such resource that stays.
    func deleteOwn(of clusterName: String, progress: @Sendable (PlanEntry) -> Void) async throws -> [String]
}

/// Where in a cloud a cluster is.
package struct CloudLocation: Sendable, Equatable, CustomStringConvertible {
    /// The account that the credentials belong to; `nil` if the cloud does not say.
    package let account: String?
    package let region: String

    /// What the cloud calls an account.
    private let noun: String

    package init(account: String?, region: String, noun: String = "Account") {
        (self.account, self.region, self.noun) = (account, region, noun)
    }

    /// Both in one line.
    package var description: String { "\(noun) \(account ?? "unknown"), region \(region)" }
}
