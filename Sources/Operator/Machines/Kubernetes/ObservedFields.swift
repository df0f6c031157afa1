// SPDX-License-Identifier: Apache-2.0
package import KubeAPI

/// The fields that `validate` decodes of the lists that grow with a cluster; any other reads as absent.
///
/// Most of a Node is its images and managed fields, and most of a Pod is its volumes, variables and managed fields.
package enum ObservedFields {
    package static let node: FieldMask = [
        "metadata": [
            "name": .all, "labels": .all,
            "annotations": [
                NodeAnnotation.updateCordon: .all, NodeAnnotation.eventCordon: .all, Enforcement.annotation: .all,
            ],
        ],
        "spec": ["unschedulable": .all, "taints": .all],
        "status": [
            "conditions": condition,
            "nodeInfo": ["bootID": .all, "kubeletVersion": .all, "containerRuntimeVersion": .all],
        ],
    ]

    package static let pod: FieldMask = [
        "metadata": [
            "name": .all, "namespace": .all, "labels": .all, "creationTimestamp": .all, "deletionTimestamp": .all,
            "ownerReferences": ["kind": .all], "uid": .all, "annotations": networkChoices,
        ],
        "spec": ["nodeName": .all, "priorityClassName": .all, "hostNetwork": .all, "containers": container],
        "status": [
            "phase": .all, "reason": .all, "conditions": condition, "containerStatuses": containerStatus,
            "initContainerStatuses": containerStatus, "podIPs": .all,
        ],
    ]

    package static let endpointSlice: FieldMask = [
        "metadata": ["namespace": .all, "labels": .all, "managedFields": ["time": .all]],
        "endpoints": ["addresses": .all, "conditions": .all, "targetRef": ["name": .all]],
    ]

    package static let lease: FieldMask = [
        "metadata": ["name": .all],
        "spec": ["renewTime": .all, "leaseDurationSeconds": .all],
    ]

    package static let event: FieldMask = [
        "involvedObject": ["uid": .all], "message": .all, "firstTimestamp": .all, "lastTimestamp": .all,
    ]

    /// The annotations with which a pod asks Multus, Calico or Cilium for a network or an address of its own.
    private static let networkChoices: FieldMask = [
        "k8s.v1.cni.cncf.io/networks": .all, "v1.multus-cni.io/default-network": .all,
        "cni.projectcalico.org/ipAddrs": .all, "cni.projectcalico.org/ipAddrsNoIpam": .all,
        "cni.projectcalico.org/ipv4pools": .all, "cni.projectcalico.org/floatingIPs": .all,
        "cni.projectcalico.org/hwAddr": .all, "ipam.cilium.io/ip-pool": .all, "ipam.cilium.io/ipv4-pool": .all,
        "cni.cilium.io/mac-address": .all,
    ]
    private static let condition: FieldMask = [
        "type": .all, "status": .all, "message": .all, "lastTransitionTime": .all,
    ]
    private static let container: FieldMask = ["name": .all, "image": .all, "command": .all, "args": .all]
    private static let containerStatus: FieldMask = [
        "name": .all, "image": .all, "containerID": .all, "ready": .all, "state": .all,
    ]
}
