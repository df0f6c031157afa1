// SPDX-License-Identifier: Apache-2.0

package import CloudObjects

/// Something that a controller in the cluster has made for a Service, which is deleted with the cluster.
package struct ServiceResource: Sendable {
    package let kind, name, id: String
    /// Whether the cluster's own objects hold on to it, so that it can only be deleted after them.
    package var isDeletedLast = false
    let delete: @Sendable () async throws -> Void

    /// `delete` has to succeed if it is gone already.
    package init(_ kind: String, _ name: String, id: String, delete: @escaping @Sendable () async throws -> Void) {
        (self.kind, self.name, self.id, self.delete) = (kind, name, id, delete)
    }

    package var deletion: PlanEntry { PlanEntry(.delete, kind, name) }
}
