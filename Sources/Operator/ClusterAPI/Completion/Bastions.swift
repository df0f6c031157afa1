// SPDX-License-Identifier: Apache-2.0

extension ClusterCheck {
    func bastionWarnings() -> [SpecProblem] {
        let bastions = groups.filter(\.spec.role.isBastion)
        guard full.topology?.bastion != nil, bastions.isEmpty, !groups.isEmpty else {
            return full.accessWarnings(about: bastions)
        }
        let remedy = "remove it, or declare an InstanceGroup with role Bastion"
        return [SpecProblem(SpecPath("spec", "topology", "bastion"), "has no effect without bastions", remedy: remedy)]
    }
}

extension ResolvedCluster {
    /// The warning about bastions that admit nobody, if it applies.
    package var bastionWarnings: [SpecProblem] { cluster.spec.accessWarnings(about: bastions) }
}

extension ClusterSpec {
    /// The operator's own security groups may admit anybody.
    fileprivate func accessWarnings(about bastions: [InstanceGroup]) -> [SpecProblem] {
        let own = topology?.bastion?.loadBalancer?.additionalSecurityGroups ?? []
        guard !bastions.isEmpty, sshAccess.isEmpty, own.isEmpty else { return [] }
        let remedy = "list the networks that may log in (--ssh-access)"
        return [SpecProblem(SpecPath("spec", "sshAccess"), "is empty, so the bastion admits nobody", remedy: remedy)]
    }
}

extension GroupCheck {
    /// What only nodes can have.
    func bastionProblems() -> [SpecProblem] {
        let spec = group.spec
        guard spec.role.isBastion else { return [] }
        guard rules.has(.bastion) else {
            let message = "the role Bastion is only supported on \(clouds.titles(with: .bastion))"
            return [SpecProblem(SpecPath("spec", "role"), message, remedy: "use ControlPlane or Node")]
        }
        let unused = [
            ("fileAssets", spec.fileAssets.isEmpty), ("kubelet", spec.kubelet.isEmpty),
            // kops gives every group this one.
            ("nodeLabels", spec.nodeLabels.keys.allSatisfy { $0 == "kops.k8s.io/instancegroup" }),
            ("packages", spec.packages.isEmpty), ("rollingUpdate", spec.rollingUpdate == nil),
            ("sysctlParameters", spec.sysctlParameters.isEmpty), ("taints", spec.taints.isEmpty),
            ("compressUserData", spec.compressUserData != true), ("containerd", spec.containerd == nil),
            ("hooks", spec.hooks.isEmpty), ("tasks", spec.tasks.isEmpty), ("volumeMounts", spec.volumeMounts.isEmpty),
            ("updatePolicy", spec.updatePolicy == nil),
        ]
        return unused.filter { !$0.1 }.map {
            SpecProblem.unsupported(SpecPath("spec", $0.0), "a bastion is not a node", remedy: "remove it")
        }
    }
}
