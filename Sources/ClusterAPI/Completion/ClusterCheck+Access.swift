// SPDX-License-Identifier: Apache-2.0

extension ClusterCheck {
    /// Access restrictions, which a cloud without a firewall cannot enforce.
    func accessProblems() -> [SpecProblem] {
        guard !rules.has(.firewall) else { return [] }
        let owner = rules.facts.launching == .byEnrollment ? "your own" : "this host's"
        return accessSources.filter { !["0.0.0.0/0", "::/0"].contains($0.source) }.map { source, path in
            SpecProblem(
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
        guard let place = cluster.spec.kubeAPIServer[field]?.argument else { return nil }
        let isThere = cluster.spec.fileAssets.contains { file in
            file.place == place && (file.roles.isEmpty || file.roles.contains(SpecRole(.controlPlane)))
        }
        guard !isThere else { return nil }
        return SpecProblem(
            SpecPath("spec", "kubeAPIServer", field),
            "the file \(place) is missing on control-plane machines, so API servers would not start",
            remedy: "declare it in spec.fileAssets"
        )
    }
}
