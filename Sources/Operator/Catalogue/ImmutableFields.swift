// SPDX-License-Identifier: Apache-2.0
package import Addons
import ClusterAPI
import Core
import KubeAPI

/// The fields that an API server refuses to change.
///
/// - Source: the functions `Validate…Update` in Kubernetes' `pkg/apis`.
package enum ImmutableFields {
    private static let paths = [
        "CSIDriver": ["spec.attachRequired", "spec.volumeLifecycleModes"],
        "ClusterRoleBinding": ["roleRef"],
        "CustomResourceDefinition": ["spec.scope", "spec.names.kind"],
        "DaemonSet": ["spec.selector"],
        "Deployment": ["spec.selector"],
        "IngressClass": ["spec.controller"],
        "Job": ["spec.selector", "spec.template"],
        "PersistentVolumeClaim": ["spec.accessModes", "spec.storageClassName", "spec.volumeMode"],
        "PriorityClass": ["value", "preemptionPolicy"],
        "RoleBinding": ["roleRef"],
        "RuntimeClass": ["handler"],
        "Secret": ["type"],
        "Service": ["spec.clusterIP"],
        "StatefulSet": ["spec.podManagementPolicy", "spec.selector", "spec.serviceName", "spec.volumeClaimTemplates"],
        "StorageClass": ["parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"],
    ]

    /// A line about each of them that differs between two releases of an add-on.
    package static func changes(from old: Addon, to new: Addon) -> [String] {
        refusals(from: old, to: new).map {
            "\($0); nothing is deleted for you, so undo that, or delete the object with kubectl after the update to have it made anew"
        }
    }

    /// The same without a remedy.
    package static func refusals(from old: Addon, to new: Addon) -> [String] {
        let before = Dictionary(zip(old.references.map(\.identity), old.objects)) { first, _ in first }
        return zip(new.references, new.objects).flatMap { reference, object -> [String] in
            guard let earlier = before[reference.identity] else { return [] }
            let frozen = earlier["immutable"] == .bool(true) ? ["data", "binaryData"] : []
            return (paths[reference.kind, default: []] + frozen).filter {
                earlier.member(at: $0) != object.member(at: $0)
            }.map {
                "the add-on \(new.name) changes \($0) of \(reference), which the API server refuses"
            }
        }
    }
}
