// SPDX-License-Identifier: Apache-2.0
package import ClusterAPI

extension StoreAccess {
    /// The access of a role whose machines an autoscaling group launches; see <doc:0020-autoscaled-machines>.
    package init(ofAutoscaled role: InstanceRole, in layout: ClusterLayout) {
        func rule(_ verbs: [Verb], _ pattern: String..., for purpose: String) -> Rule {
            Rule(pattern: [layout.clusterName] + pattern, verbs: verbs, purpose: purpose)
        }
        let common = Self(of: role, in: layout).rules
        switch role {
        case .node:
            rules = common + [rule([.read, .write], "admission", "*", for: "the machine's keys")]
        case .controlPlane:
            rules =
                common + [
                    rule([.read, .list, .write, .remove], "admission", "**", for: "new workers' keys"),
                    rule([.list, .write], "private", "control-plane", "machines", "**", for: "the list of machines"),
                    rule([.remove], "status", "**", for: "deletion of terminated machines' reports"),
                ]
        }
    }
}
