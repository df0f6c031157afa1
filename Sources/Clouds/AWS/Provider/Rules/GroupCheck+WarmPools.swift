// SPDX-License-Identifier: Apache-2.0
import ClusterAPI

extension GroupCheck {
    func warmPoolProblems() -> [SpecProblem] {
        let (spec, path) = (group.spec, SpecPath("spec", "warmPool"))
        guard let pool = WarmPool(of: spec, in: cluster.spec) else { return [] }
        guard spec.role.role == .node, !spec.role.isBastion else {
            return [SpecProblem.unsupported(path, "is only for groups with the role Node", remedy: "remove it")]
        }
        var problems: [SpecProblem] = []
        for field in ["maxPrice", "mixedInstancesPolicy"] where spec.cloudSettings.values[field] != nil {
            let remedy = "remove spec.\(field), or turn the group's pool off with spec.warmPool.maxSize: 0"
            problems.append(SpecProblem(path, "cannot be combined with spec.\(field)", remedy: remedy))
        }
        if let most = pool.maxSize, pool.minSize > most {
            let message = "\(pool.minSize) is greater than maxSize \(most)"
            let remedy = "change one of them, in the warmPool of the group or of the cluster"
            problems.append(SpecProblem(path.key("minSize"), message, remedy: remedy))
        }
        return problems
    }
}
