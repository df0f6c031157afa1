// SPDX-License-Identifier: Apache-2.0
import ClusterAPI
import Core

extension GroupCheck {
    /// Whether the group's subnets suit its role on AWS.
    func topologyProblems() -> [SpecProblem] {
        let (path, role) = (SpecPath("spec", "subnets"), group.spec.role)
        let (full, completed) = (cluster.completed(with: [], by: rules).spec, group.completed(in: cluster, by: rules))
        guard !completed.spec.subnets.isEmpty else { return [SpecProblem(path, "is empty", remedy: "name a subnet")] }
        let subnets = full.subnets(of: completed)
        var problems: [SpecProblem] = []
        if role.role == .controlPlane, full.zones(of: completed).count > 1 {
            let message = "are in several zones, but etcd's volumes are in one"
            problems.append(SpecProblem(path, message, remedy: "name the subnets of one zone"))
        }
        // AWS keeps five addresses of each subnet.
        let room = subnets.map { $0.cidr.map { max(0, Int($0.count) - 5) } ?? 1000 }.reduce(0, +)
        if let size = completed.spec.minSize, size > room, !subnets.isEmpty {
            let message = "have \(room) addresses, but minSize is \(size)"
            problems.append(SpecProblem(path, message, remedy: "use larger subnets"))
        }
        if Set(subnets.map { $0.type == .private }).count > 1 {
            problems.append(SpecProblem(path, "are both public and private", remedy: "use a group for each kind"))
        }
        // A launch template that asks for an IPv6 address launches nothing in a subnet without IPv6.
        if full.hasIPv6(completed), let plain = subnets.first(where: { $0.ipv6CIDR == nil }) {
            let message = "\(plain.name) has no ipv6CIDR, unlike the others"
            problems.append(SpecProblem(path, message, remedy: "give one to all of the group's subnets, or to none"))
        }
        let balancer =
            role.isBastion
            ? full.topology?.bastion?.loadBalancer ?? LoadBalancerSpec()
            : role.role == .controlPlane ? full.api?.loadBalancer : nil
        if let balancer, !balancer.subnets.isEmpty {
            let zones: [String] = full.subnets(of: balancer).map(\.zone)
            if let far = subnets.first(where: { !zones.contains($0.zone) }) {
                let remedy = "add a subnet there to the cluster's spec.api.loadBalancer.subnets"
                problems.append(SpecProblem(path, "the load balancer does not reach zone \(far.zone)", remedy: remedy))
            }
        } else if let balancer,
            let far = subnets.first(where: { full.subnet(in: $0.zone, facing: balancer.scope) == nil })
        {
            let message = "zone \(far.zone) has no subnet for a public load balancer"
            problems.append(SpecProblem(path, message, remedy: "add a subnet of the type Utility there"))
        }
        return problems
    }
}
