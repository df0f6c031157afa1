// SPDX-License-Identifier: Apache-2.0
import Core

extension ClusterCheck {
    /// Access restrictions, which a cloud without a firewall cannot enforce.
    func accessProblems() -> [SpecProblem] {
        guard !rules.has(.firewall) else { return [] }
        let owner = !rules.facts.launching.providesMachines ? "your own" : "this host's"
        return accessSources.filter { !["0.0.0.0/0", "::/0"].contains($0.source) }.map { source, path in
            SpecProblem.unsupported(
                path,
                "the \(full.cloudProvider) cloud cannot restrict access to \(source)",
                remedy: "remove it, and use \(owner) firewall instead"
            )
        }
    }

    /// Each network that is given access, with its place in the spec.
    package var accessSources: [(source: String, path: SpecPath)] {
        let stated = [
            ("kubernetesApiAccess", cluster.spec.kubernetesApiAccess), ("sshAccess", cluster.spec.sshAccess),
            ("nodePortAccess", cluster.spec.nodePortAccess),
        ]
        return stated.flatMap { name, sources in sources.enumerated().map { ($1, SpecPath("spec", name).index($0)) } }
    }

    /// The declared files, and those that API server flags refer to.
    func fileProblems() -> [SpecProblem] {
        let files = cluster.spec.fileAssets
        let problems = files.enumerated().flatMap { $1.problems(at: SpecPath("spec", "fileAssets").index($0)) }
        return problems + ["auditPolicyFile", "auditWebhookConfigFile"].compactMap { problem(ofFileIn: $0) }
    }

    private func problem(ofFileIn field: String) -> SpecProblem? {
        guard let place = cluster.spec.kubeAPIServer[field]?.argument, !isOnControlPlanes(place) else { return nil }
        return SpecProblem(
            SpecPath("spec", "kubeAPIServer", field),
            "the file \(place) is missing on control-plane machines, so API servers would not start",
            remedy: "declare it in spec.fileAssets"
        )
    }

    /// The other files that flags name may come with the machines' image, so nodeup has the last word on them.
    func fileWarnings() -> [SpecProblem] {
        componentChecks.flatMap(\.files).filter { !isOnControlPlanes($0.path) }.map {
            SpecProblem(
                $0.field,
                "nothing declares the file \($0.path), and control planes do not apply this without it",
                remedy: "declare it in spec.fileAssets, or name a secret's file below \(NodeConfig.secretsDirectory)"
            )
        }
    }

    private func isOnControlPlanes(_ place: String) -> Bool {
        func has(_ files: [FileAssetSpec], _ tasks: [JSONValue]) -> Bool {
            files.contains { $0.place == place && ($0.roles.isEmpty || $0.roles.contains(SpecRole(.controlPlane))) }
                || tasks.contains { $0["file"]?["path"]?.string == place }
        }
        let own = groups.filter { $0.spec.role.role == .controlPlane }
        return has(cluster.spec.fileAssets, cluster.spec.tasks) || place.hasPrefix(NodeConfig.secretsDirectory + "/")
            || !own.isEmpty && own.allSatisfy { has($0.spec.fileAssets, $0.spec.tasks) }
    }
}
