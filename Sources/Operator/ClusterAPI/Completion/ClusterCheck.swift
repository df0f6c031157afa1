// SPDX-License-Identifier: Apache-2.0
import Core

/// Finds every problem of a cluster that can be known before its machines exist.
///
/// - Source: kops `pkg/apis/kops/validation`.
/// - Differs: kops stops at the first error; here all are reported, each with its path and remedy.
package struct ClusterCheck: Sendable {
    package let cluster: Cluster
    package let groups: [InstanceGroup]
    /// The spec with its defaults.
    package let full: ClusterSpec
    package let store: String?
    let clouds: KnownClouds
    /// Those of the standard cloud stand in while the spec names none that is known.
    package let rules: any CloudRules

    /// Checks a cluster with its instance groups.
    ///
    /// - Parameters:
    ///   - cluster: The declared cluster.
    ///   - groups: The instance groups known so far.
    ///   - store: The state store's URL, which `configBase` and similar fields are compared with; `nil` to skip that.
    ///   - clouds: The supported clouds.
    package init(cluster: Cluster, groups: [InstanceGroup], store: String?, clouds: KnownClouds) {
        self.cluster = cluster
        self.groups = groups.sorted { $0.metadata.name < $1.metadata.name }
        (self.store, self.clouds) = (store, clouds)
        rules = clouds.named(cluster.spec.cloudProvider) ?? clouds.standard
        full = cluster.completed(with: groups, by: rules).spec
    }

    /// The problems of each object and of their combination; empty if the cluster can run.
    package func all() -> [SpecError] {
        var errors = separate()
        guard isUnderstood else { return errors }
        let together = combinedProblems().besides(unsupportedFields.all(of: cluster))
        guard !together.isEmpty else { return errors }
        if let first = errors.first, first.subject == subject {
            errors[0] = SpecError(subject: subject, problems: first.problems + together)
        } else {
            errors.insert(SpecError(subject: subject, problems: together), at: 0)
        }
        return errors
    }

    /// The problems of each object by itself, while others may still be missing.
    package func separate() -> [SpecError] {
        // The other fields can only be checked for a supported cloud.
        if let problem = cloudProblem {
            return [SpecError(subject: subject, problems: cluster.written.malformed + [problem])]
        }
        var errors: [SpecError] = []
        let unsupported = unsupportedFields.all(of: cluster)
        let problems = unsupported + (unsupported.leaveTheRestInDoubt ? [] : clusterProblems().besides(unsupported))
        if !problems.isEmpty { errors.append(SpecError(subject: subject, problems: problems)) }
        for group in groups {
            let problems = GroupCheck(group: group, cluster: cluster, rules: rules, clouds: clouds).problems()
            guard !problems.isEmpty else { continue }
            errors.append(SpecError(subject: "InstanceGroup \(group.metadata.name)", problems: problems))
        }
        return errors
    }

    private func clusterProblems() -> [SpecProblem] {
        let all: [[SpecProblem]] = [
            identityProblems(), networkProblems(), subnetProblems(), settingProblems(),
            accessProblems(), fileProblems(), etcdProblems(), apiAddressProblems(), discoveryProblems(),
            emulationProblems(), cluster.generationLifetimeProblems, cluster.conventionProblems,
            full.rollingUpdate?.problems() ?? [], flagProblems(), cloudSettingProblems(), rules.problems(in: self),
            cluster.bootstrapperProblems, full.reboots?.problems ?? [], full.drain?.problems ?? [],
            BalancerAddresses(of: full).problems(beside: [:]), nodePortProblems(),
            addonProblems(), issuerProblems(), ContainerdCheck.problems(of: cluster.spec.containerd, in: cluster.spec),
            egressProxyProblems(), registryProblems(), trustBundleProblems(), dnsProblems(),
            clouds.tasks.problems(of: nil, in: cluster),
        ]
        let problems = all.flatMap { $0 }
        return problems + cluster.document.controlCharacters().besides(problems)
    }

    private func cloudSettingProblems() -> [SpecProblem] {
        full.cloudSettings.problems(by: rules.support.cluster, at: spec)
            + full.membersWithPaths.flatMap {
                $0.cloudSettings.problems(by: rules.support.etcdMember, at: $1) + rules.problems(of: $0, at: $1)
            }
    }

    private var isUnderstood: Bool {
        cloudProblem == nil && !unsupportedFields.all(of: cluster).leaveTheRestInDoubt
            && groups.allSatisfy { !unsupportedFields.all(of: $0).leaveTheRestInDoubt }
    }

    private var unsupportedFields: UnsupportedFields { UnsupportedFields(rules: rules, clouds: clouds) }
    private var subject: String { "Cluster \(cluster.metadata.name)" }
    private var spec: SpecPath { SpecPath("spec") }

    private var cloudProblem: SpecProblem? {
        guard clouds.named(full.cloudProvider) == nil, !full.cloudProvider.isEmpty else { return nil }
        let refusal = clouds.refusal(of: full.cloudProvider)
        return SpecProblem(
            .wrongValue(expected: "a cloud"),
            at: spec.key("cloudProvider"),
            refusal.message,
            remedy: refusal.remedy
        )
    }

    private func identityProblems() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        if !DNSName.isClusterName(cluster.metadata.name) {
            problems.append(ClusterCheck.badName(cluster.metadata.name, at: SpecPath("metadata", "name")))
        }
        let version = full.kubernetesVersion
        let minors = KubernetesVersion.supportedMinors
        if !version.isSupported {
            problems.append(
                SpecProblem(
                    spec.key("kubernetesVersion"),
                    "Kubernetes \(version) is not supported",
                    remedy: "choose a release from 1.\(minors.lowerBound) to 1.\(minors.upperBound)"
                )
            )
        } else if full.containerRuntime?.runtime == .docker, version.standardRuntime != .docker {
            problems.append(
                SpecProblem(
                    spec.key("containerRuntime"),
                    "Kubernetes \(version) does not run on docker",
                    remedy: "use containerd, or a release before 1.\(KubernetesVersion.firstMinorWithoutDocker)"
                )
            )
        }
        return problems
    }

    package static func badName(_ name: String, at path: SpecPath) -> SpecProblem {
        SpecProblem(
            path,
            value: name,
            isNot: "a valid cluster name",
            remedy: "use a lower-case DNS name with a dot, such as demo.example.com"
        )
    }

    private func settingProblems() -> [SpecProblem] {
        var problems: [SpecProblem] = []
        if let selected = cluster.spec.networking?.selected, selected.count != 1 {
            let message = selected.isEmpty ? "selects no pod network" : "selects two pod networks"
            problems.append(
                SpecProblem(spec.key("networking"), message, remedy: "use one, such as kubenet: {} or cni: {}")
            )
        }
        if let provider = full.kubeDNS?.provider {
            problems += SettingRule.oneOf(["CoreDNS", "KubeDNS"]).problems(
                of: .string(provider),
                at: spec.key("kubeDNS").key("provider")
            )
        }
        if cluster.spec.authorization?.alwaysAllow != nil, cluster.spec.authorization?.rbac != nil {
            problems.append(
                SpecProblem(spec.key("authorization"), "has both alwaysAllow and rbac", remedy: "remove one of them")
            )
        }
        if let url = cluster.spec.assets?.fileRepository, !Self.isFileRepository(url) {
            problems.append(Self.badFileRepository(url, at: spec.key("assets").key("fileRepository")))
        }
        for (number, url) in (cluster.spec.assets?.mirrors ?? []).enumerated() where !Self.isFileRepository(url) {
            problems.append(Self.badFileRepository(url, at: spec.key("assets").key("mirrors").index(number)))
        }
        let names =
            [
                ("masterPublicName", full.masterPublicName), ("masterInternalName", full.masterInternalName),
                ("clusterDNSDomain", full.clusterDNSDomain),
            ]
        for case (let name, let value?) in names where !DNSName.isSubdomain(value) {
            problems.append(SpecProblem(spec.key(name), value: value, isNot: "a DNS name"))
        }
        for (number, name) in cluster.spec.additionalSans.enumerated()
        where !DNSName.isSubdomain(name) {
            problems.append(
                SpecProblem(
                    spec.key("additionalSans").index(number),
                    "\"\(name)\" is neither a DNS name nor an IPv4 address"
                )
            )
        }
        if let replicas = full.kubeDNS?.replicas, replicas < 1 {
            problems.append(
                SpecProblem(spec.key("kubeDNS").key("replicas"), mustBe: "at least 1", found: "\(replicas)")
            )
        }
        return problems
    }

    /// Whether a URL can be a file repository: `http` or `https` with a host, or `file` with an absolute path.
    package static func isFileRepository(_ url: String) -> Bool {
        let hasPlace = ["http://", "https://", "file:///"].contains { url.hasPrefix($0) && url.count > $0.count }
        return hasPlace && !url.contains { $0.isWhitespace || "?#".contains($0) }
    }

    package static func badFileRepository(_ url: String, at path: SpecPath) -> SpecProblem {
        SpecProblem(
            path,
            value: url,
            isNot: "a valid file repository URL",
            remedy: "use http://, https:// or file:/// with the location of the release files"
        )
    }
}
