// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI
package import Core
package import StateStore

/// What a cluster's resources on AWS are made from.
package struct AWSDeclaration: Sendable, Equatable {
    var cluster: ResolvedCluster
    /// By instance group.
    let userData: [String: String]
    /// The IAM policy for the state store, by role.
    let storePolicies: [InstanceRole: JSONValue]
    /// `nil` before the keyring is created.
    let keys: RoleKeys?
    /// What machines cannot change once they are launched, other than the image, by instance group.
    package var templates: [String: [String: String]] = [:]
    /// Whether an earlier run has published the same specs, and may have ended in the middle of a creation.
    package var isRerun = false
    /// The trusted keys of service accounts as JSON Web Keys; empty unless they exist and are to be published.
    package var tokenKeys: [JSONValue] = []

    package init(
        cluster: ResolvedCluster,
        userData: [String: String],
        storePolicies: [InstanceRole: JSONValue],
        keys: RoleKeys?
    ) {
        self.cluster = cluster
        self.userData = userData
        self.storePolicies = storePolicies
        self.keys = keys
    }
}
