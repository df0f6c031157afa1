// SPDX-License-Identifier: Apache-2.0
import Addons
package import ClusterAPI
import Core

extension Catalogue: AddonRules {
    package func problems(in check: ClusterCheck) -> [SpecProblem] {
        guard let subject = Self.subject(of: check) else { return [] }
        let hasDefaults = check.cluster.hasKopsDefaults
        let refusals = chosen(for: subject) { _ in hasDefaults }.flatMap { entry, addon in
            addon?.refusals ?? [Self.missingRelease(of: entry, for: subject)]
        }
        let unreadable = unreadableEntries.map {
            SpecProblem(SpecPath("spec"), "cannot be checked: \($0)", remedy: "use another build of kopslite")
        }
        return unreadable + settingProblems(of: subject) + refusals + overrideProblems(of: subject)
    }

    package func warnings(in check: ClusterCheck) -> [SpecProblem] {
        guard let subject = Self.subject(of: check) else { return [] }
        return chosen(for: subject) { _ in false }.flatMap { $0.addon?.warnings ?? [] } + idleSettings(of: subject)
            + Self.policyWarnings(of: subject.cluster.spec)
    }

    /// What is said about the add-on for NetworkPolicies on the default network, which does not need it.
    private static func policyWarnings(of spec: ClusterSpec) -> [SpecProblem] {
        guard spec.networking?.kubenet != nil else { return [] }
        let idle = "has no effect, since the default network enforces NetworkPolicies without an add-on"
        var warnings: [SpecProblem] = []
        if spec.suitsOwnEnforcer, spec.addonSettings.part("networkPolicies")?.flag("failOpen") != nil {
            warnings.append(SpecProblem(SpecPath("spec", "networkPolicies", "failOpen"), idle, remedy: "remove it"))
        }
        guard let place = spec.addonOverrides.firstIndex(where: { $0.name == ClusterSpec.policyAddon }) else {
            return warnings
        }
        let (message, remedy) =
            if !spec.suitsOwnEnforcer {
                ("leaves NetworkPolicies to your own add-on", "remove it if the machines are to enforce them")
            } else if spec.addonOverrides[place].enabled != nil {
                (
                    "only decides whether the machines enforce NetworkPolicies",
                    "use spec.networkPolicies.enabled instead"
                )
            } else { (idle, "remove it") }
        return warnings + [SpecProblem(SpecPath("spec", "addonOverrides").index(place), message, remedy: remedy)]
    }

    /// Returns `nil` if the spec says nothing about add-ons.
    private static func subject(of check: ClusterCheck) -> AddonSubject? {
        let spec = check.full
        let stated = [
            spec.addonSettings, spec.kubeDNS?.addonSettings, spec.networking?.addonSettings,
            spec.cloudSettings.part("cloudConfig"),
        ]
        guard
            check.cluster.hasKopsDefaults || !spec.addonOverrides.isEmpty
                || stated.contains(where: { $0?.values.isEmpty == false })
        else {
            return nil
        }
        let cluster = Cluster(metadata: check.cluster.metadata, spec: spec)
        let groups = check.groups.map { $0.completed(in: cluster, by: check.rules) }
        return AddonSubject(cluster, groups: groups, rules: check.rules, account: unknownAccount)
    }

    private static func missingRelease(of entry: CatalogueEntry, for subject: AddonSubject) -> SpecProblem {
        let version =
            subject.cluster.spec.override(of: entry.name)?.version
            ?? entry.settings(in: subject.spec)["version"]?.scalarText
        let lack = version.map { "no release \($0)" } ?? "no release for Kubernetes \(subject.kubernetes)"
        let waiver =
            entry.isDefault && version == nil ? "; to do without it, give it enabled: false in spec.addonOverrides" : ""
        return SpecProblem(
            entry.path,
            "the catalogue has \(lack) of \(entry.name)",
            remedy: "it has \(entry.offer)\(waiver)"
        )
    }

    private func settingProblems(of subject: AddonSubject) -> [SpecProblem] {
        Dictionary(grouping: entries, by: \.field).sorted { $0.key < $1.key }.flatMap {
            field,
            entries -> [SpecProblem] in
            guard let stated = subject.spec.member(at: field) else { return [] }
            guard let entry = entries.first(where: { $0.suits(cloud: subject.rules.name) }) else {
                // The cloud itself refuses what it does not know of its own settings.
                let problem = SpecProblem.unsupported(
                    entries[0].path,
                    "is not supported on \(subject.rules.title)",
                    remedy: "remove it"
                )
                return field.hasPrefix("cloudConfig.") ? [] : [problem]
            }
            return entry.problems(of: stated, at: entry.path)
        }
    }

    private func idleSettings(of subject: AddonSubject) -> [SpecProblem] {
        entries.filter { entry in
            guard entry.suits(cloud: subject.rules.name), let stated = subject.spec.member(at: entry.field) else {
                return false
            }
            return stated["enabled"] == nil && stated != [:] && entry.isChosen(in: subject.spec, nil) == false
                && subject.cluster.spec.override(of: entry.name)?.enabled != true
                && !entry.isSuperseded(in: subject.cluster.spec)
        }.map {
            SpecProblem($0.path, "has no effect without enabled: true", remedy: "set that, or remove the whole field")
        }
    }

    private func overrideProblems(of subject: AddonSubject) -> [SpecProblem] {
        let overrides = subject.cluster.spec.addonOverrides
        return overrides.enumerated().flatMap { number, override -> [SpecProblem] in
            let path = SpecPath("spec", "addonOverrides").index(number)
            let entry = entries.first { $0.name == override.name && $0.suits(cloud: subject.rules.name) }
            let known = Self.builtInNames + names(in: subject.rules.name)
            let near = Spelling.nearest(to: override.name, in: known).map { "did you mean \($0)?" }
            let isChart =
                entry?.document["chart"] == .bool(true)
                || subject.cluster.spec.charts.contains { $0.name == override.name }
            let rules: [(field: String, isBroken: Bool, message: String, remedy: String)] = [
                (
                    "name", overrides[..<number].contains { $0.name == override.name },
                    "\"\(override.name)\" is used twice", "join the two"
                ),
                (
                    "name",
                    subject.cluster.spec.addons.isEmpty && override.managed != false && !known.contains(override.name),
                    "there is no add-on \"\(override.name)\"",
                    near ?? "use one of \(known.joined(separator: ", "))"
                ),
                (
                    "enabled", override.enabled != nil && entry?.isPodNetwork != false,
                    "is only for add-ons of the catalogue that are no pod networks",
                    "remove it; managed: false leaves an add-on to you"
                ),
                (
                    "version", override.version != nil && entry == nil, "is only for add-ons of the catalogue",
                    "remove it"
                ),
                (
                    "values", override.values != nil && !isChart,
                    "is only for add-ons that are charts", "use patches"
                ),
            ]
            let malformed = override.patches.enumerated().compactMap { place, patch -> SpecProblem? in
                do {
                    guard patch["patch"] != nil else {
                        throw Failure(invalidAddon: " has no patch", hint: "write target and patch")
                    }
                    _ = try Patch(patch, at: "", parse: parse)
                    return nil
                } catch {
                    let message = "\(error)".drop { $0 == " " || $0 == ":" }
                    return SpecProblem(
                        path.key("patches").index(place),
                        String(message),
                        remedy: (error as? Failure)?.hint
                    )
                }
            }
            return rules.filter(\.isBroken).map { SpecProblem(path.key($0.field), $0.message, remedy: $0.remedy) }
                + malformed
        }
    }
}
