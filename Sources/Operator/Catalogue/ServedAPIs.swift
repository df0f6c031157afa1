// SPDX-License-Identifier: Apache-2.0
package import Core

/// What a cluster would tell a chart through `Capabilities.APIVersions`; helm alone knows no kinds and no extensions.
package enum ServedAPIs {
    /// The kinds that charts ask for, with the minor releases that serve them by default.
    private static let builtIn: [(version: String, minors: Range<Int>, kinds: String)] = [
        ("v1", 0..<99, "ConfigMap Namespace PersistentVolumeClaim Pod Secret Service ServiceAccount"),
        ("admissionregistration.k8s.io/v1", 0..<99, "MutatingWebhookConfiguration ValidatingWebhookConfiguration"),
        ("admissionregistration.k8s.io/v1", 30..<99, "ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding"),
        ("apiextensions.k8s.io/v1", 0..<99, "CustomResourceDefinition"),
        ("apiregistration.k8s.io/v1", 0..<99, "APIService"),
        ("apps/v1", 0..<99, "DaemonSet Deployment ReplicaSet StatefulSet"),
        ("autoscaling/v1", 0..<99, "HorizontalPodAutoscaler"),
        ("autoscaling/v2", 23..<99, "HorizontalPodAutoscaler"),
        ("autoscaling/v2beta2", 0..<26, "HorizontalPodAutoscaler"),
        ("batch/v1", 0..<99, "Job"),
        ("batch/v1", 21..<99, "CronJob"),
        ("batch/v1beta1", 0..<25, "CronJob"),
        ("coordination.k8s.io/v1", 0..<99, "Lease"),
        ("discovery.k8s.io/v1", 21..<99, "EndpointSlice"),
        ("networking.k8s.io/v1", 0..<99, "Ingress IngressClass NetworkPolicy"),
        ("node.k8s.io/v1", 0..<99, "RuntimeClass"),
        ("policy/v1", 21..<99, "PodDisruptionBudget"),
        ("policy/v1beta1", 0..<25, "PodDisruptionBudget PodSecurityPolicy"),
        ("rbac.authorization.k8s.io/v1", 0..<99, "ClusterRole ClusterRoleBinding Role RoleBinding"),
        ("scheduling.k8s.io/v1", 0..<99, "PriorityClass"),
        ("storage.k8s.io/v1", 0..<99, "CSIDriver StorageClass"),
    ]

    /// Names such as `policy/v1` and `policy/v1/PodDisruptionBudget`, in order.
    package static func names(minor: Int, definitions: [JSONValue]) -> [String] {
        var names: Set<String> = []
        for row in builtIn where row.minors.contains(minor) {
            for kind in row.kinds.split(separator: " ") { names.formUnion([row.version, "\(row.version)/\(kind)"]) }
        }
        for spec in definitions.compactMap({ $0["spec"] }) {
            guard let group = spec["group"]?.string, let kind = spec["names"]?["kind"]?.string else { continue }
            for version in spec["versions"]?.array ?? [] where version["served"] != .bool(false) {
                guard let name = version["name"]?.string else { continue }
                names.formUnion(["\(group)/\(name)", "\(group)/\(name)/\(kind)"])
            }
        }
        return names.sorted()
    }
}
