// SPDX-License-Identifier: Apache-2.0

extension ClusterSpec {
    /// Whether control planes run ordinary pods, and serve load balancers and node ports as workers do.
    package var schedulesOnControlPlanes: Bool { allowSchedulingOnControlPlanes == true }
}

extension ClusterCheck {
    /// Machines keep pods from the metadata service, but cannot tell those on the host's network from their own agents.
    func schedulingWarnings() -> [SpecProblem] {
        guard full.schedulesOnControlPlanes, rules.facts.keys == .admission else { return [] }
        return [
            SpecProblem(
                SpecPath("spec", "allowSchedulingOnControlPlanes"),
                "pods on the host's network get the control plane's role on \(rules.title), and with it the cluster's keys",
                remedy: "forbid hostNetwork with Pod Security Admission in the namespaces that you do not trust"
            )
        ]
    }
}

extension ResolvedCluster {
    /// The offer of pods on control planes, if they run and no other machine would take pods.
    package var schedulingOffer: [String] {
        func hasMachines(_ role: InstanceRole) -> Bool {
            groups.contains { group in
                let size = facts.launching.capacity(of: group.spec)
                return group.spec.role.role == role && (size != 0 || !machines(of: group).isEmpty)
            }
        }
        guard !cluster.spec.schedulesOnControlPlanes, hasMachines(.controlPlane), !hasMachines(.node) else { return [] }
        return [
            "the cluster has no workers, so your pods will stay pending; to run them on the control plane: kopslite set"
                + " cluster \(name) spec.allowSchedulingOnControlPlanes=true"
        ]
    }
}
