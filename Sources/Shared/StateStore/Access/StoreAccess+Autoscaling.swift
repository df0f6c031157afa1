// SPDX-License-Identifier: Apache-2.0
package import NodeAPI

extension StoreAccess {
    /// The access of a role whose machines an autoscaling group launches; see <doc:0020-autoscaled-machines>.
    ///
    /// `userID` is what a policy writes for the machine that makes a request; `*` where a store cannot tell them apart.
    package init(ofAutoscaled role: InstanceRole, in layout: ClusterLayout, userID: String) {
        func rule(_ verbs: [Verb], _ pattern: String..., for purpose: String) -> Rule {
            Rule(pattern: [layout.clusterName] + pattern, verbs: verbs, purpose: purpose)
        }
        let common = Self(of: role, in: layout).rules
        switch role {
        case .node:
            // Each object by its name, so that no worker can fill the listings that the control plane depends on.
            rules =
                common.filter { !$0.verbs.contains(.write) } + [
                    rule([.write], "status", userID, "nodeup.json", for: "the machine's status report"),
                    rule([.write], "status", userID, "drift.json", for: "the machine's drift report"),
                    rule([.write], "status", userID, ClusterLayout.certificateRequestName, for: "a new certificate"),
                    rule([.read, .write], "admission", "\(userID).json", for: "the machine's keys"),
                ]
        case .controlPlane:
            rules =
                common + [
                    rule([.read, .list, .write, .remove], "admission", "**", for: "new workers' keys"),
                    rule([.list, .write], "private", "control-plane", "machines", "**", for: "the list of machines"),
                    rule([.list, .remove], "status", "**", for: "deletion of terminated machines' reports"),
                ]
        }
    }
}

extension StoreAccess {
    /// The access of control planes, with what they need if a group asks for repair.
    package init(forRepairBesides other: Self, in layout: ClusterLayout) {
        // The wider rule takes its place, since a condition of Google's has no room for both.
        rules =
            other.rules.filter { $0.pattern.last != ClusterLayout.certificateRequestName } + [
                Rule(pattern: [layout.clusterName, "status", "**"], verbs: [.read], purpose: "why a worker is dead"),
                Rule(
                    pattern: [layout.clusterName, "repairs", "**"],
                    verbs: [.write],
                    purpose: "the last reports of replaced workers"
                ),
            ]
    }
}
