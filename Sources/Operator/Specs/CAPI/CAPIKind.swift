// SPDX-License-Identifier: Apache-2.0

/// The kinds of Cluster API (CAPI) that are another spelling of kops' objects.
///
/// - Source: `cluster.k8s.io/v1alpha1`, as of Cluster API 0.1.
package enum CAPIKind: String, Sendable {
    case cluster = "Cluster"
    case machineDeployment = "MachineDeployment"
    case machineSet = "MachineSet"

    /// A field of kops for which Cluster API has one of its own.
    struct Field {
        enum Form {
            case same
            /// A list with the one network.
            case blocks
            /// Maps instead of `key=value:Effect`.
            case taints
            /// Together with the labels that name the cluster and the group.
            case machineLabels
        }

        /// The path below kops' `spec`.
        let kops: [String]
        let capi: [String]
        var form = Form.same
    }

    static let apiVersion = "cluster.k8s.io/v1alpha1"
    static let clusterLabel = "cluster.k8s.io/cluster-name"
    static let groupLabel = "kops.k8s.io/instancegroup"
    static let selector = ["spec", "selector", "matchLabels"]
    static let machineLabels = ["spec", "template", "metadata", "labels"]
    static let machine = ["spec", "template", "spec"]

    /// Where all other fields of kops' `spec` are.
    var providerSpec: [String] { (self == .cluster ? ["spec"] : Self.machine) + ["providerSpec", "value"] }

    var fields: [Field] {
        switch self {
        case .cluster:
            let network = ["spec", "clusterNetwork"]
            return [
                Field(kops: ["clusterDNSDomain"], capi: network + ["serviceDomain"]),
                Field(kops: ["podCIDR"], capi: network + ["pods", "cidrBlocks"], form: .blocks),
                Field(kops: ["serviceClusterIPRange"], capi: network + ["services", "cidrBlocks"], form: .blocks),
            ]
        case .machineSet:
            return [
                Field(kops: ["cloudLabels"], capi: Self.machineLabels, form: .machineLabels),
                Field(kops: ["minSize"], capi: ["spec", "replicas"]),
                Field(kops: ["nodeLabels"], capi: Self.machine + ["metadata", "labels"]),
                Field(kops: ["taints"], capi: Self.machine + ["taints"], form: .taints),
            ]
        case .machineDeployment:
            return Self.machineSet.fields
                + ["maxSurge", "maxUnavailable"].map {
                    Field(kops: ["rollingUpdate", $0], capi: ["spec", "strategy", "rollingUpdate", $0])
                }
        }
    }
}
