// SPDX-License-Identifier: Apache-2.0
import CloudClients
import Core
package import NodeAPI

/// The names and tags of a cluster's resources on AWS, by which the CLI and the agents find them.
///
/// - Source: kops `pkg/model/names.go`.
package struct AWSNames: Sendable {
    package static let clusterTag = "KubernetesCluster"
    package static let groupTag = "kops.k8s.io/instancegroup"
    /// The tag that marks the control plane's resources.
    package static let controlPlaneTag = "k8s.io/role/master"
    /// The tag that AWS gives the members of an autoscaling group, and removes when one is detached.
    package static let memberTag = "aws:autoscaling:groupName"
    /// The tag that marks bastions.
    package static let bastionTag = "k8s.io/role/bastion"

    package let cluster: String

    package init(_ cluster: String) { self.cluster = cluster }

    /// The name of a role's security group.
    package func role(_ role: InstanceRole) -> String { "\(role == .controlPlane ? "masters" : "nodes").\(cluster)" }

    /// The name of a role's IAM role and instance profile: that of its security group, cut to the 64 characters of IAM.
    package func iamRole(_ role: InstanceRole) -> String {
        let name = self.role(role)
        return name.count <= 64 ? name : "\(name.prefix(57))-\(name.shortHash)"
    }

    /// The name of a group's launch template and autoscaling group.
    package func group(_ name: String, role: InstanceRole) -> String {
        role == .controlPlane ? "\(name).masters.\(cluster)" : "\(name).\(cluster)"
    }

    /// What the name of the cluster's key pair starts with; the key's fingerprint follows.
    package var keyPairPrefix: String { "kubernetes.\(cluster)-" }

    /// The device as which the volume of an etcd cluster is attached.
    package static func device(ofEtcd name: String) -> String { name == "main" ? "/dev/xvdu" : "/dev/xvdv" }

    /// The name of the secret with the roles' reader keys.
    package var keys: String { "keys.\(cluster)" }

    /// The tag that says whether the cluster has created a resource, `owned`, or only uses it, `shared`.
    package var ownershipTag: String { "kubernetes.io/cluster/\(cluster)" }

    /// Whether a resource with these tags is the cluster's own; kops also gives its tags to what it only borrows.
    package func owns(_ tags: [String: String]) -> Bool {
        tags[Self.clusterTag] == cluster && tags[ownershipTag] != "shared"
    }

    /// The tag with the name of a resource that has no name of its own in EC2; unlike `Name`, nobody edits it.
    package var identityTag: String { "kopslite.io/cluster/\(cluster)" }

    /// The region of a zone such as `us-east-1c`; `nil` for other names, and outside of the partition `aws`.
    package static func region(ofZone zone: String) -> String? {
        let parts = zone.split(separator: "-")
        guard DNSName.isLabel(zone), parts.count == 3, parts[0].count == 2, parts[0] != "cn",
            Int(parts[2].dropLast()) != nil, zone.last?.isLetter == true
        else { return nil }
        return String(zone.dropLast())
    }

    /// Whether a text is an ID of EC2 with a prefix, such as `vpc`.
    package static func isID(_ text: String, of kind: String) -> Bool {
        text.hasPrefix("\(kind)-") && DNSName.isLabel(text)
    }

    /// Whether a hosted zone is given by its ID, and not by its name.
    package static func isHostedZoneID(_ text: String) -> Bool {
        !text.isEmpty && text.allSatisfy { $0.isASCII && ($0.isUppercase || $0.isNumber) }
    }
}
