// SPDX-License-Identifier: Apache-2.0

extension ClusterCheck {
    func combinedProblems() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        let top = SpecPath()
        for (index, group) in groups.enumerated()
        where groups[..<index].contains(where: { $0.metadata.name == group.metadata.name }) {
            problems.append(SpecProblem(top, "has two instance groups named \(group.metadata.name)"))
        }
        let controlPlanes = ControlPlaneCheck(self)
        problems += controlPlanes.problems() + controlPlanes.mismatches()
        if !groups.contains(where: { $0.spec.role == SpecRole(.node) }), !full.schedulesOnControlPlanes {
            let remedy = "declare an InstanceGroup with role Node, or set spec.allowSchedulingOnControlPlanes"
            problems.append(SpecProblem(top, "has no instance group for nodes", remedy: remedy))
        }
        return problems
    }

    /// Those of ``all()`` that an edit may leave to the next one, and that only an update refuses.
    package func remainingSteps() -> [SpecError] { errors(areRemainingSteps: true) }

    /// The others, for which an edit is refused too.
    package func refusals() -> [SpecError] { errors(areRemainingSteps: false) }

    private func errors(areRemainingSteps: Bool) -> [SpecError] {
        let controlPlanes = ControlPlaneCheck(self)
        var steps = ["Cluster \(cluster.metadata.name)": controlPlanes.mismatches() + controlPlanes.evenCounts()]
        // In kops' guide, the subnets of new control planes arrive together with their members.
        for group in groups where controlPlanes.awaitsMembers(group.metadata.name) {
            let check = GroupCheck(group: group, cluster: cluster, rules: rules, clouds: clouds)
            steps["InstanceGroup \(group.metadata.name)"] = check.missingSubnets()
        }
        return all().compactMap { error -> SpecError? in
            let own = steps[error.subject] ?? []
            let problems = error.problems.filter { own.contains($0) == areRemainingSteps }
            return problems.isEmpty ? nil : SpecError(subject: error.subject, problems: problems)
        }
    }
}
