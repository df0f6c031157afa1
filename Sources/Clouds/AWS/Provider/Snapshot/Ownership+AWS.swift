// SPDX-License-Identifier: Apache-2.0
import CloudObjects
import Clouds
import Core

extension Ownership {
    /// By the tags of the cluster's own VPC, or else of the control plane's security group.
    init(of cluster: String, among objects: [AWSSnapshot.Target.Object], firewall: String) {
        let networks = objects.compactMap { $0 as? VPC }.map { ($0.id, $0.tags) }
        let groups = objects.compactMap { $0 as? SecurityGroup }.filter { $0.name == firewall }.map { ($0.id, $0.tags) }
        let machines = objects.compactMap { $0 as? AutoscalingGroup }.map { ($0.name, Tags([:])) }
        let marked = networks.first { $1.values[Self.targetTag] == nil } ?? (networks + groups + machines).first
        self.init(of: cluster, resource: marked?.0, tags: marked?.1.values ?? [:])
    }

    func check(store: String?, target: CloudTarget?) throws {
        guard let conflict = try conflict(store: store, target: target?.name) else { return }
        if conflict.isOfStore {
            throw Failure(.permanent, code: "aws-other-store", conflict.message, hint: conflict.hint)
        }
        throw Failure(.permanent, code: "aws-other-target", conflict.message, hint: conflict.hint)
    }
}
