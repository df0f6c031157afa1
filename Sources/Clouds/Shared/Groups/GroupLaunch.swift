// SPDX-License-Identifier: Apache-2.0

package import ClusterAPI
package import Core
import ObjectStores
package import StateStore

/// What the resources of a cluster are made from, where groups of the cloud launch its machines.
package struct GroupLaunch: Sendable, Equatable {
    /// What the same update may have yet to create when it is planned.
    package enum Part: Sendable {
        case userData
        case keys
        case tokenKeys
    }

    package var cluster: ResolvedCluster
    /// By instance group.
    package let userData: [String: String]
    /// `nil` before the keyring is created.
    package let keys: RoleKeys?
    /// What machines cannot change once they are launched, other than the image, by instance group.
    package var launchDigests: [String: LaunchDigest] = [:]
    /// Whether an earlier run has published the same specs, and may have ended in the middle of a creation.
    package var isRerun = false
    /// The trusted keys of service accounts as JSON Web Keys; empty unless they exist and are to be published.
    package var tokenKeys: [JSONValue] = []
    /// The parts that are not known until the plan is applied.
    package var unknown: Set<Part> = []
    /// The machines that the update takes out of groups that have too many.
    package var retired: Set<String> = []

    package init(cluster: ResolvedCluster, userData: [String: String], keys: RoleKeys?) {
        self.cluster = cluster
        self.userData = userData
        self.keys = keys
    }

    /// What the machines of a role may do in the state store at a URL.
    package func storeAccess(of role: InstanceRole, at url: String) -> StoreAccess {
        cluster.storeAccess(ofAutoscaled: role, at: url)
    }
}

extension ResolvedCluster {
    /// What the machines that groups launch may do in a store.
    package func storeAccess(ofAutoscaled role: InstanceRole, at url: String) -> StoreAccess {
        let layout = ClusterLayout(clusterName: name)
        let access = BucketLocation.access(ofAutoscaled: role, in: layout, at: url)
        guard role == .controlPlane else { return access.excluding(configurations: controlPlaneConfigurations) }
        return repairDelays.isEmpty ? access : StoreAccess(forRepairBesides: access, in: layout)
    }

    /// The objects of a generation that workers must not read, since they have the control planes' files, hooks and tasks.
    ///
    /// The usual names are closed as a whole, which also covers a group that is published before the policy has changed.
    package var controlPlaneConfigurations: [String] {
        func names(of role: InstanceRole) -> [String] {
            groups.filter { $0.spec.role.role == role }.map(\.metadata.name)
        }
        let prefixes = ["control-plane-", "master-"].filter { prefix in
            !names(of: .node).contains { $0.hasPrefix(prefix) }
        }
        let others = Set(names(of: .controlPlane) + formerControlPlaneGroups).filter {
            !prefixes.contains(where: $0.hasPrefix)
        }
        return prefixes.map { "\($0)*" } + others.sorted().map { "\($0).json" }
    }
}
